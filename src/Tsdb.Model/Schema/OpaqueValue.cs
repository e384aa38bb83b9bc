using System.Buffers.Binary;
using System.Text;
using Tsdb.Model.Errors;

namespace Tsdb.Model.Schema;

/// <summary>Encodes the field values that a float cannot hold. Part of the file formats (docs/formats/chunks.md#typed-values).</summary>
/// <remarks>The first byte is the type. No encoded histogram starts with one of these bytes, so both share the opaque column.</remarks>
internal static class OpaqueValue
{
    /// <summary>Followed by UTF-8.</summary>
    public const byte TextTag = 0x80;

    /// <summary>Followed by a little-endian signed integer.</summary>
    public const byte SignedTag = 0x81;

    /// <summary>Followed by a little-endian unsigned integer.</summary>
    public const byte UnsignedTag = 0x82;

    /// <summary>The length of an encoded integer.</summary>
    public const int IntegerBytes = 1 + sizeof(long);

    /// <summary>The maximum length of a value in the opaque column, including its first byte.</summary>
    public const int MaxLengthBytes = Histograms.HistogramCodec.MaxLengthBytes;

    /// <summary>Integers of at least this magnitude are also stored exactly, because a float may have rounded them.</summary>
    public const long WideInteger = 1L << 53;

    /// <summary>Returns true if the bytes are a field value rather than a histogram.</summary>
    public static bool IsFieldValue(ReadOnlySpan<byte> encoded) => encoded is [TextTag, ..] || IsInteger(encoded);

    /// <summary>True for the exact copy of an integer.</summary>
    public static bool IsInteger(ReadOnlySpan<byte> encoded) => encoded is [SignedTag or UnsignedTag, ..] and { Length: IntegerBytes };

    /// <summary>Decodes a value.</summary>
    /// <exception cref="CorruptionException">The bytes are not a field value.</exception>
    public static FieldValue Decode(ReadOnlySpan<byte> encoded) =>
        !IsFieldValue(encoded) ? throw new CorruptionException("A field value", 0, "unknown type")
        : encoded[0] == TextTag ? FieldValue.From(Encoding.UTF8.GetString(encoded[1..]))
        : encoded[0] == SignedTag ? FieldValue.From(BinaryPrimitives.ReadInt64LittleEndian(encoded[1..]))
        : FieldValue.From(BinaryPrimitives.ReadUInt64LittleEndian(encoded[1..]));
}
