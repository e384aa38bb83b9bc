using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Cluster.Consensus;

/// <summary>Stores the latest <see cref="MapSnapshot"/> on disk. Format: docs/formats/cluster.md#cluster-map.</summary>
/// <param name="folder">An existing directory.</param>
/// <param name="files">The file system.</param>
internal sealed class MapSnapshotFile(string folder, IFileSystem files)
{
    private const ulong FileMagic = 0x50414D43_42445354; // TSDBCMAP
    private const uint FileVersion = 1;
    private const int HeaderBytes = 28;
    private const int ChecksumBytes = 4;

    private readonly string _path = Path.Combine(folder, "MAP");

    /// <summary>Reads the snapshot, or returns null if none exists.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    public MapSnapshot? Read()
    {
        if (!files.FileExists(_path))
        {
            return null;
        }

        byte[] bytes = files.ReadWhole(_path);
        int end = ClusterFormats.UnwrapCrc(bytes, _path).Length;
        if (end < HeaderBytes || BinaryPrimitives.ReadUInt64LittleEndian(bytes) != FileMagic
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(8)) != FileVersion)
        {
            throw new CorruptionException(_path, 0, $"Not a shard map snapshot of version {FileVersion}.");
        }

        long index = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(12));
        long term = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(20));
        return new MapSnapshot(index, term, bytes[HeaderBytes..end]);
    }

    /// <summary>Replaces the snapshot atomically and durably.</summary>
    public void Write(MapSnapshot snapshot)
    {
        byte[] bytes = new byte[HeaderBytes + snapshot.Map.Length + ChecksumBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, FileMagic);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), FileVersion);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), snapshot.Index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(20), snapshot.Term);
        snapshot.Map.CopyTo(bytes, HeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(bytes.Length - ChecksumBytes), Castagnoli.Compute(bytes.AsSpan(..^ChecksumBytes)));
        files.Replace(_path, bytes);
    }
}
