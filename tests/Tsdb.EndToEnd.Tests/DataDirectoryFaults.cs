using System.Buffers.Binary;
using System.Diagnostics;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Simulates disk faults and operator mistakes in the data directory of a stopped server.</summary>
internal static class DataDirectoryFaults
{
    // docs/formats/wal.md#wal
    private const int SegmentHeaderBytes = 64;
    private const int RecordHeaderBytes = 36;
    private const byte SamplesType = 2;
    private const byte MaxType = 6;

    /// <summary>Flips one bit in the newest WAL segment with samples of any shard. Returns false if the WAL has no samples.</summary>
    /// <param name="directory">The data directory.</param>
    /// <param name="inTail">True for one of the last two records with samples, or a record after them; false for any record.</param>
    /// <param name="random">Chooses the shard and the bit.</param>
    public static bool FlipWalBit(string directory, bool inTail, Random random)
    {
        foreach (string shard in Directory.GetDirectories(Path.Combine(directory, "wal")).OrderBy(_ => random.Next()))
        {
            foreach (string segment in Directory.GetFiles(shard, "*.log").OrderDescending(StringComparer.Ordinal))
            {
                byte[] bytes = File.ReadAllBytes(segment);
                (List<int> samples, int end) = FindRecords(bytes);
                if (samples.Count > 0)
                {
                    int start = inTail ? samples[Math.Max(0, samples.Count - 2)] : SegmentHeaderBytes;
                    bytes[random.Next(start, end)] ^= (byte)(1 << random.Next(8));
                    File.WriteAllBytes(segment, bytes);
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Inverts the middle half of a block's chunk file, far more than the 1/64 that its parity can repair.</summary>
    public static void CorruptChunks(string block)
    {
        string path = Path.Combine(block, "chunks.dat");
        byte[] bytes = File.ReadAllBytes(path);
        for (int i = bytes.Length / 4; i < bytes.Length * 3 / 4; i++)
        {
            bytes[i] ^= 0xff;
        }

        File.Delete(path); // a snapshot may hold a hard link
        File.WriteAllBytes(path, bytes);
    }

    /// <summary>Deletes everything but <c>cluster/</c>.</summary>
    public static void Wipe(string directory)
    {
        Array.ForEach(Directory.GetFiles(directory), File.Delete);
        foreach (string child in Directory.GetDirectories(directory).Where(child => Path.GetFileName(child) != "cluster"))
        {
            Directory.Delete(child, recursive: true);
        }
    }

    /// <summary>Replaces a directory, if it exists, with a copy of another one, including permissions.</summary>
    public static async Task CopyAsync(string source, string target)
    {
        if (Directory.Exists(target))
        {
            Directory.Delete(target, recursive: true);
        }

        using Process copy = Process.Start("cp", ["-a", source, target]);
        await copy.WaitForExitAsync();
        Assert.That(copy.ExitCode, Is.Zero, $"cp -a {source} {target}");
    }

    // Returns the offsets of the sample records, and the end of the last record. Zeros, or stale bytes in a recycled file, follow it.
    private static (List<int> Samples, int End) FindRecords(byte[] segment)
    {
        List<int> samples = [];
        int offset = SegmentHeaderBytes;
        while (offset + RecordHeaderBytes < segment.Length)
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(segment.AsSpan(offset));
            byte type = segment[offset + 8];
            if (length <= 0 || length > segment.Length - offset - RecordHeaderBytes || type is 0 or > MaxType)
            {
                break;
            }

            if (type == SamplesType)
            {
                samples.Add(offset);
            }

            offset += RecordHeaderBytes + length;
        }

        return (samples, offset);
    }
}
