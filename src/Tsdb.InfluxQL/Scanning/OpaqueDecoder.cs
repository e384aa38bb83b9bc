using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Schema;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Decodes strings and wide integers. A string that repeats, as states and paths do, is mostly decoded and charged once.</summary>
internal sealed class OpaqueDecoder(StatementContext context)
{
    private const int StringBytes = 24;
    private const int RecentCount = 1024;
    private const int MaxRecentBytes = 64;
    private const int ChargeBytes = 16 << 10; // a charge takes a lock

    private readonly ArrayBufferWriter<byte> _encoded = new();
    private string?[]? _recent; // short ASCII strings, by a hash
    private FieldValue _value;
    private int _count;
    private long _usedBytes;
    private long _chargedBytes;

    /// <summary>Releases the memory of the values decoded so far.</summary>
    public void Release()
    {
        context.Give(0, _chargedBytes);
        (_usedBytes, _chargedBytes) = (0, 0);
    }

    public FieldValue Decode(ReadOnlySpan<byte> encoded)
    {
        if (_value.IsNull || !encoded.SequenceEqual(_encoded.WrittenSpan))
        {
            _value = ++_count > RecentCount / 8 && encoded is [OpaqueValue.TextTag, .. { Length: >= sizeof(uint) and <= MaxRecentBytes } text]
                ? Reuse(encoded, text)
                : Create(encoded);
            _encoded.ResetWrittenCount();
            _encoded.Write(encoded);
        }

        return _value;
    }

    private FieldValue Reuse(ReadOnlySpan<byte> encoded, ReadOnlySpan<byte> text)
    {
        uint middle = MemoryMarshal.Read<uint>(text[((text.Length - sizeof(uint)) / 2)..]);
        uint hash = (MemoryMarshal.Read<uint>(text[^sizeof(uint)..]) ^ (middle * 31)) * 0x9E3779B1;
        ref string? recent = ref (_recent ??= new string?[RecentCount])[(hash >> 16) % RecentCount];
        return FieldValue.From(recent is not null && System.Text.Ascii.Equals(text, recent) ? recent : recent = Create(encoded).AsString());
    }

    private FieldValue Create(ReadOnlySpan<byte> encoded)
    {
        if ((_usedBytes += StringBytes + (2L * encoded.Length)) > _chargedBytes)
        {
            long bytes = Math.Max(_usedBytes - _chargedBytes, Math.Min(_usedBytes, ChargeBytes));
            context.Take(0, bytes);
            _chargedBytes += bytes;
        }

        return OpaqueValue.Decode(encoded);
    }
}
