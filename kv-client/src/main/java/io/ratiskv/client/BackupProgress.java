package io.ratiskv.client;

/**
 * The progress of saving or verifying a backup.
 *
 * @param what a human-readable description of the current step
 * @param bytes the bytes processed so far
 * @param total the total number of bytes; 0 while it is unknown
 */
public record BackupProgress(String what, long bytes, long total) {}
