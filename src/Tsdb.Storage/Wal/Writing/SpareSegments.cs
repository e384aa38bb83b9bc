using Tsdb.Model.Files;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>
/// Recycles the files of released segments. Their disk blocks are already allocated, so an fsync has no metadata to write. Not thread-safe.
/// </summary>
/// <remarks>
/// Only segments written by this process are recycled, so stale records always have a lower segment number than any future segment. A record's checksum is
/// seeded with its segment number, and never matches two numbers that differ in their low 32 bits.
/// </remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The directory of the segments.</param>
/// <param name="firstOwnNumber">The first segment that this process may write.</param>
/// <param name="minBytes">The minimum size of a recycled file; 0 disables recycling.</param>
internal sealed class SpareSegments(IFileSystem files, string directory, long firstOwnNumber, int minBytes)
{
    private const int MaxFiles = 2; // most generations have no more segments than this

    private readonly Queue<long> _formerNumbers = new();
    private long _firstReusable = firstOwnNumber;

    /// <summary>Deletes the spare files of an earlier process.</summary>
    public static void DeleteLeftovers(IFileSystem files, string directory)
    {
        foreach (long formerNumber in WalSegmentName.ListSpares(files, directory))
        {
            files.DeleteFile(WalSegmentName.SparePathOf(directory, formerNumber));
        }
    }

    /// <summary>Stops recycling segments before <paramref name="firstSegment"/>, because a snapshot may hard-link them.</summary>
    public void ExcludeBefore(long firstSegment) => _firstReusable = Math.Max(_firstReusable, firstSegment);

    /// <summary>Recycles a closed, truncated and released segment. Returns false if it is ineligible or there are enough spares.</summary>
    public bool TryKeep(long number)
    {
        if (minBytes == 0 || number < _firstReusable || _formerNumbers.Count == MaxFiles)
        {
            return false;
        }

        string path = WalSegmentName.PathOf(directory, number);
        using (IReadableFile file = files.OpenForReading(path))
        {
            if (file.LengthBytes < minBytes)
            {
                return false;
            }
        }

        // No directory fsync: after a crash the file may have its old name, and is then just an obsolete segment.
        files.Rename(path, WalSegmentName.SparePathOf(directory, number));
        _formerNumbers.Enqueue(number);
        return true;
    }

    /// <summary>Takes a spare file for reuse as segment <paramref name="number"/> and returns its former number; 0 if there is none.</summary>
    public long Take(long number)
    {
        while (_formerNumbers.TryDequeue(out long formerNumber))
        {
            if ((uint)formerNumber != (uint)number)
            {
                return formerNumber;
            }

            // After 2^32 segments, both would have the same checksum seed.
            files.DeleteFile(WalSegmentName.SparePathOf(directory, formerNumber));
        }

        return 0;
    }

    /// <summary>Deletes all spare files.</summary>
    public void Clear()
    {
        while (_formerNumbers.TryPeek(out long formerNumber))
        {
            files.DeleteFile(WalSegmentName.SparePathOf(directory, formerNumber));
            _formerNumbers.Dequeue();
        }
    }
}
