/** Schemas and limits that the option table shares with other requests. */

import * as z from 'zod';
import { intentValidationMessages } from '../intentValidationMessages.ts';

/** Name of a guest: a DNS name. */
export const guestNameSchema = z
  .string()
  .max(253)
  .regex(
    /^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)*$/,
    intentValidationMessages.invalidGuestName(),
  );

/** One line of text for a Proxmox property. A line break would start another property in the configuration file. */
export const oneLine = z
  .string()
  .max(4096)
  .regex(/^\P{Cc}*$/u, intentValidationMessages.notOneLine());

/** Matches the keys of the devices that a VM can boot from. */
export const bootDevicePattern = /^(?:ide|sata|scsi|virtio|net|usb|hostpci)\d{1,2}$/;

/** The length of notes that Proxmox allows. */
export const maxNotesLength = 8192;
