package io.kringle.node.operations;

import io.kringle.IdRange;
import io.kringle.node.BackupVerifier;
import java.util.List;

/**
 * Summarizes what a backup file holds.
 *
 * @param missing the ranges that a partial backup lacks
 * @param missingBlobs the ids of the blobs whose content a partial backup lacks
 * @param blobs the number of blobs with their content
 * @param omittedBlobs the number of blobs that a backup without blob content refers to
 * @param bytes the size of the file
 */
public record BackupContents(
    BackupVerifier.Counts counts,
    List<IdRange> missing,
    List<String> missingBlobs,
    long blobs,
    long omittedBlobs,
    long bytes) {}
