using System.Buffers;
using Tsdb.InfluxQL.Storage;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Decodes strings and wide integers. A string that repeats its predecessor, as states do, is decoded and charged once.</summary>
internal sealed class OpaqueDecoder(StatementContext context)
{
    private const int StringBytes = 24;

    private readonly ArrayBufferWriter<byte> _encoded = new();
    private FieldValue _value;
    private long _chargedBytes;

    /// <summary>Releases the memory of the values decoded so far.</summary>
    public void Release()
    {
        context.Budget.Give(0, _chargedBytes);
        _chargedBytes = 0;
    }

    public FieldValue Decode(ReadOnlySpan<byte> encoded)
    {
        if (_value.IsNull || !encoded.SequenceEqual(_encoded.WrittenSpan))
        {
            context.Budget.Take(StringBytes + (2L * encoded.Length));
            _chargedBytes += StringBytes + (2L * encoded.Length);
            _value = OpaqueValue.Decode(encoded);
            _encoded.ResetWrittenCount();
            _encoded.Write(encoded);
        }

        return _value;
    }
}
