using Tsdb.Model.Files;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Recovery;

/// <summary>The on-disk extent of a shard's WAL at startup.</summary>
/// <param name="FirstSegment">The first segment the MANIFEST still needs.</param>
/// <param name="TailSegment">The first segment to replay: the same, or a later one if a checkpoint covers those before it.</param>
/// <param name="LogBytes">Bytes of the segments from the first on.</param>
/// <param name="TailBytes">Bytes of the segments to replay.</param>
internal readonly record struct WalExtent(long FirstSegment, long TailSegment, long LogBytes, long TailBytes)
{
    public static WalExtent Measure(IFileSystem files, string directory, long firstSegment, long tailSegment)
    {
        long logBytes = 0;
        long tailBytes = 0;
        foreach (long number in WalSegmentName.List(files, directory).Where(number => number >= firstSegment))
        {
            long lengthBytes = LengthOf(files, WalSegmentName.PathOf(directory, number));
            logBytes += lengthBytes;
            tailBytes += number >= tailSegment ? lengthBytes : 0;
        }

        return new WalExtent(firstSegment, tailSegment, logBytes, tailBytes);
    }

    private static long LengthOf(IFileSystem files, string path)
    {
        try
        {
            using IReadableFile segment = files.OpenForReading(path);
            return segment.LengthBytes;
        }
        catch (UnreadableException)
        {
            return 0; // replay reports the error
        }
    }
}
