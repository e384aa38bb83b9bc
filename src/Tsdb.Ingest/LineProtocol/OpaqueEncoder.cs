using System.Buffers.Binary;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Encodes strings and exact integers as <see cref="OpaqueValue"/>s. Not thread-safe.</summary>
internal sealed class OpaqueEncoder
{
    private const int KeptBytes = 4 << 10;

    private byte[] _bytes = new byte[KeptBytes];

    /// <summary>Returns the encoded value, which is valid until the next call.</summary>
    /// <param name="text">The text that the field's positions refer to.</param>
    /// <param name="field">A string or an exact copy.</param>
    public ReadOnlySpan<byte> Encode(ReadOnlySpan<byte> text, in FieldToken field)
    {
        if (field.Kind != FieldKind.String)
        {
            _bytes[0] = field.Kind == FieldKind.ExactInteger ? OpaqueValue.SignedTag : OpaqueValue.UnsignedTag;
            BinaryPrimitives.WriteUInt64LittleEndian(_bytes.AsSpan(1), field.Bits);
            return _bytes.AsSpan(0, OpaqueValue.IntegerBytes);
        }

        ReadOnlySpan<byte> raw = field.Content.Of(text);
        if (raw.Length >= _bytes.Length)
        {
            _bytes = new byte[Math.Max(1 + raw.Length, 2 * _bytes.Length)];
        }

        _bytes[0] = OpaqueValue.TextTag;
        return _bytes.AsSpan(0, 1 + Escapes.UnescapeString(raw, _bytes.AsSpan(1)));
    }

    /// <summary>Returns true, with its position, if a string of a line is longer than a limit once it is unescaped.</summary>
    public bool HasLongString(ReadOnlySpan<byte> text, LineFields fields, int maxBytes, ref int faultAt)
    {
        foreach (int index in fields.Opaque)
        {
            ref readonly FieldToken field = ref fields.Tokens[index];
            if (field.Kind == FieldKind.String && field.Content.Length > maxBytes && Encode(text, field).Length - 1 > maxBytes)
            {
                faultAt = field.Content.Start - 1;
                return true;
            }
        }

        return false;
    }

    /// <summary>Releases the buffer if it has grown.</summary>
    public void Trim() => _bytes = _bytes.Length > KeptBytes ? new byte[KeptBytes] : _bytes;
}
