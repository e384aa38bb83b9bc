using System.Buffers.Binary;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Wal.Replay;

/// <summary>A healthy WAL with one series and one sample per batch, for corruption tests.</summary>
internal sealed class CorruptWal
{
    private CorruptWal(InMemoryFileSystem files) => Files = files;

    public InMemoryFileSystem Files { get; }

    /// <summary>Segment 1: batches 1 to 5, segment 2: 6 to 10, segment 3: 11 to 15. All synced; the last is as a crash or a clean stop leaves it.</summary>
    public static async Task<CorruptWal> CreateAsync(bool isClosed)
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory("/data");
        var log = new TestLog(files);
        for (ulong batch = 1; batch <= 15; batch++)
        {
            if (batch is 6 or 11)
            {
                log.StartGeneration();
            }

            await log.WriteAsync(batch, slot: 1);
        }

        InMemoryFileSystem crashed = files.Crash();
        await log.DisposeAsync();
        return new CorruptWal(isClosed ? files : crashed);
    }

    public static string PathOf(long segment) => WalSegmentName.PathOf(TestLog.Directory, segment);

    /// <summary>Returns a copy to corrupt.</summary>
    public CorruptWal Copy() => new(Files.Crash(CrashSurvivors.Everything));

    public byte[] Read(long segment) => Files.ReadAllBytes(PathOf(segment));

    public void Replace(long segment, ReadOnlySpan<byte> bytes) => Files.WriteAllBytes(PathOf(segment), bytes);

    public void Append(long segment, params ReadOnlySpan<byte> bytes) => Replace(segment, [.. Read(segment), .. bytes]);

    public void FlipBit(long segment, int offsetBytes, int bit = 0)
    {
        byte[] bytes = Read(segment);
        bytes[offsetBytes] ^= (byte)(1 << bit);
        Replace(segment, bytes);
    }

    /// <summary>Makes segment 3 look recycled from segment 2: its header records that, and stale records of segment 2 follow its own.</summary>
    /// <param name="shiftBytes">Shifts the stale records so that they do not start at the end of segment 3's records; 0 aligns them.</param>
    /// <returns>The file as it was before segment 3 was written over it.</returns>
    public byte[] UseFileAgain(int shiftBytes)
    {
        byte[] bytes = Read(3);
        WalSegmentHeader.TryRead(bytes, out WalSegmentHeader header, out _);
        (header with { FormerNumber = 2 }).Write(bytes);
        byte[] records = Read(2)[WalFormat.SegmentHeaderBytes..];
        byte[] filler = [.. Enumerable.Repeat((byte)0x5A, shiftBytes)];
        byte[] former = [.. Read(2).AsSpan(0, WalFormat.SegmentHeaderBytes), .. filler, .. records, .. records, .. records];
        Replace(3, [.. bytes, .. former.AsSpan(bytes.Length)]);
        return former;
    }

    /// <summary>Where the records of a segment begin, and, last, where they end.</summary>
    public List<int> RecordOffsets(long segment)
    {
        byte[] bytes = Read(segment);
        List<int> offsets = [WalFormat.SegmentHeaderBytes];
        while (offsets[^1] < bytes.Length)
        {
            int lengthBytes = BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(offsets[^1]));
            offsets.Add(offsets[^1] + WalFormat.RecordHeaderBytes + lengthBytes);
        }

        return offsets;
    }
}
