using System.Buffers;
using System.Buffers.Binary;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Files;
using ZstdSharp;

namespace Tsdb.Tool.PrometheusData;

/// <summary>
/// Reads the records of Prometheus WAL segments (prometheus/prometheus, <c>tsdb/docs/format/wal.md</c>): 32 KiB pages of fragments, each with type, length (16
/// bits), CRC-32C and data. Type bit 3 means Snappy, bit 4 zstd. Not thread-safe; the caller must dispose it.
/// </summary>
internal sealed class PrometheusLogReader(IFileSystem files, DamageLog damages) : IDisposable
{
    private const int PageBytes = 32 << 10;
    private const int HeaderBytes = 7;
    private const int SnappyFlag = 8;
    private const int ZstdFlag = 16;
    private const int MaxRecordBytes = 256 << 20;

    private readonly ArrayBufferWriter<byte> _record = new();
    private readonly byte[] _page = new byte[PageBytes];
    private readonly Decompressor _zstd = new();
    private bool _isInRecord; // true between the first and last fragments of a record

    /// <summary>Receives each record.</summary>
    public delegate void RecordAction(ReadOnlySpan<byte> record, long offsetBytes);

    /// <summary>Reads a segment, resuming at the next page after corruption. A torn tail in the last segment is not corruption.</summary>
    public void Read(string path, bool isLast, RecordAction take)
    {
        using IReadableFile file = files.OpenForReading(path);
        _isInRecord = false;
        for (long offset = 0; offset < file.LengthBytes; offset += PageBytes)
        {
            int length = file.Read(offset, _page);
            (int position, string? fault) = ReadPage(_page.AsSpan(0, length), offset, take);
            if (fault is not null)
            {
                _isInRecord = false;
                if (isLast && offset + length >= file.LengthBytes)
                {
                    return; // torn by a crash; Prometheus truncates it too
                }

                damages.Add(path, offset + position, fault + "; resuming at the next WAL page");
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _zstd.Dispose();

    private (int Position, string? Fault) ReadPage(ReadOnlySpan<byte> page, long pageOffset, RecordAction take)
    {
        int position = 0;
        while (position < page.Length && (page[position] & 7) != 0)
        {
            int type = page[position];
            ReadOnlySpan<byte> rest = page[position..];
            if (rest.Length < HeaderBytes)
            {
                return (position, "truncated record header");
            }

            int length = BinaryPrimitives.ReadUInt16BigEndian(rest[1..]);
            if (HeaderBytes + length > rest.Length || Castagnoli.Compute(rest.Slice(HeaderBytes, length)) != BinaryPrimitives.ReadUInt32BigEndian(rest[3..]))
            {
                return (position, "record checksum mismatch");
            }

            if (TakeFragment(type, rest.Slice(HeaderBytes, length), pageOffset + position, take) is { } fault)
            {
                return (position, fault);
            }

            position += HeaderBytes + length;
        }

        return (position, null);
    }

    // 1 is a complete record; 2, 3 and 4 are the first, middle and last fragments.
    private string? TakeFragment(int type, ReadOnlySpan<byte> data, long offset, RecordAction take)
    {
        int part = type & 7;
        if (part > 4)
        {
            return $"unknown record fragment type {part}";
        }

        if (part <= 2)
        {
            _record.ResetWrittenCount();
        }
        else if (!_isInRecord)
        {
            return null; // the rest of a record whose corrupt start was already reported
        }

        if (_record.WrittenCount + data.Length > MaxRecordBytes)
        {
            return $"a record is larger than {MaxRecordBytes} bytes";
        }

        _record.Write(data);
        _isInRecord = part is 2 or 3;
        return _isInRecord ? null : Take(type, offset, take);
    }

    private string? Take(int type, long offset, RecordAction take)
    {
        ReadOnlySpan<byte> record = _record.WrittenSpan;
        try
        {
            if ((type & SnappyFlag) != 0)
            {
                long length = SnappyBlock.ReadDecodedLength(record);
                if (length > MaxRecordBytes)
                {
                    return $"a record decompresses to more than {MaxRecordBytes} bytes";
                }

                byte[] decoded = new byte[length];
                SnappyBlock.DecodeInto(_record.WrittenMemory, decoded);
                record = decoded;
            }
            else if ((type & ZstdFlag) != 0)
            {
                record = _zstd.Unwrap(record, MaxRecordBytes);
            }
        }
        catch (Exception fault) when (fault is MalformedMessageException or ZstdException or ArgumentException)
        {
            return "a record cannot be decompressed";
        }

        take(record, offset);
        return null;
    }
}
