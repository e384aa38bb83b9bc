using System.Diagnostics;
using Tsdb.Codecs.Compression;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>Converts pending records to their on-disk form: compresses each payload, and fills in the durable offset and the checksum.</summary>
/// <remarks>Done by the flusher, so that it costs appenders nothing. Not thread-safe.</remarks>
internal sealed class WalRecordSealer
{
    private const int TargetBytes = 1 << 20; // enough for one write call; a record or a group may exceed it
    private const int KeptBytes = 4 << 20; // a buffer grown beyond this by a rare large write is released
    private const int SmallestCompressedBytes = 64; // below this LZ4 gains nothing
    private const int LargeBytes = 16 << 10;
    private const int SkippedAfterPoorResult = 15;

    private readonly int[] _skipsLeft = new int[byte.MaxValue + 1]; // by record type
    private byte[] _output = new byte[TargetBytes / 4];
    private int _length;

    /// <summary>Sealed bytes, valid until the next call.</summary>
    public ReadOnlySpan<byte> Output => _output.AsSpan(0, _length);

    /// <summary>Seals records from the start of <paramref name="pending"/> until there is enough for one write. Returns the bytes consumed.</summary>
    /// <remarks>It never stops within a group, so no fsync does, and no reader sees a part of one.</remarks>
    public int Seal(ReadOnlySpan<byte> pending, long segmentNumber, long syncedUpToBytes)
    {
        _output = _output.Length > KeptBytes ? new byte[TargetBytes] : _output;
        _length = 0;
        int taken = 0;
        int leftInGroup = 0;
        while (taken < pending.Length && (_length < TargetBytes || leftInGroup > 0))
        {
            if (!WalRecordHeader.TryRead(pending[taken..], out WalRecordHeader header))
            {
                throw new UnreachableException("A pending record is malformed.");
            }

            ReadOnlySpan<byte> payload = pending.Slice(taken + WalFormat.RecordHeaderBytes, header.LengthBytes);
            Seal(header, payload, segmentNumber, syncedUpToBytes);
            leftInGroup = leftInGroup > 0 ? leftInGroup - 1 : GroupPayload.CountIn(header, payload);
            taken += header.TotalBytes;
        }

        return taken;
    }

    private void Seal(in WalRecordHeader pending, ReadOnlySpan<byte> payload, long segmentNumber, long syncedUpToBytes)
    {
        int maxBytes = WalFormat.RecordHeaderBytes + payload.Length;
        if (_length + maxBytes > _output.Length)
        {
            Array.Resize(ref _output, Math.Max(_length + maxBytes, _output.Length * 2));
        }

        Span<byte> record = _output.AsSpan(_length, maxBytes);
        Span<byte> stored = record[WalFormat.RecordHeaderBytes..];
        int storedBytes = Compress(pending.Type, payload, stored);
        bool isCompressed = storedBytes > 0;
        if (!isCompressed)
        {
            payload.CopyTo(stored);
            storedBytes = payload.Length;
        }

        WalRecordHeader header = pending with
        {
            LengthBytes = storedBytes,
            Flags = isCompressed ? WalRecordFlags.Lz4 : WalRecordFlags.None,
            SyncedUpToBytes = syncedUpToBytes,
        };
        header.Write(record);
        WalRecordHeader.Seal(record[..header.TotalBytes], segmentNumber);
        _length += header.TotalBytes;
    }

    // LZ4 is slowest where it gains least, as on irregular timestamps. If it saves less than a fifth of a large record, the next ones are not tried.
    private int Compress(WalRecordType type, ReadOnlySpan<byte> payload, Span<byte> stored)
    {
        if (payload.Length < LargeBytes)
        {
            return payload.Length < SmallestCompressedBytes ? 0 : Lz4Block.Compress(payload, stored);
        }

        ref int skipsLeft = ref _skipsLeft[(byte)type];
        if (skipsLeft > 0)
        {
            skipsLeft--;
            return 0;
        }

        int storedBytes = Lz4Block.Compress(payload, stored);
        skipsLeft = storedBytes == 0 || storedBytes > payload.Length / 5 * 4 ? SkippedAfterPoorResult : 0;
        return storedBytes;
    }
}
