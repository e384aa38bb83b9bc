namespace Tsdb.Model.Schema;

/// <summary>Keeps the exact copy of a wide integer beneath a later string of the same series and time, as a pair.</summary>
/// <remarks>
/// Part of the file formats (docs/formats/chunks.md#shadowed-integers). Only memtables and blocks hold pairs. Elsewhere the integer and the string are two
/// samples in that order, which the next merge joins again.
/// </remarks>
internal static class ShadowedIntegers
{
    private const byte PairTag = 0x83; // followed by the integer and the string, each as an OpaqueValue
    private const int StringOffset = 1 + OpaqueValue.IntegerBytes;

    /// <summary>Returns the pair that results if a stored value overwrites an older one; null if the newer one is all that remains.</summary>
    public static byte[]? Join(ReadOnlySpan<byte> older, ReadOnlySpan<byte> newer) =>
        newer.StartsWith(OpaqueValue.TextTag) && IntegerOf(older) is { IsEmpty: false } integer ? [PairTag, .. integer, .. newer] : null;

    /// <summary>Returns the string of a pair, and any other stored value unchanged.</summary>
    public static ReadOnlySpan<byte> Visible(ReadOnlySpan<byte> stored) => IsPair(stored) ? stored[StringOffset..] : stored;

    /// <summary>Returns the integer of a pair; empty for any other stored value.</summary>
    public static ReadOnlySpan<byte> Beneath(ReadOnlySpan<byte> stored) => IsPair(stored) ? stored[1..StringOffset] : [];

    /// <summary>Returns the integer of a stored value, whether or not a string shadows it; empty if there is none.</summary>
    public static ReadOnlySpan<byte> IntegerOf(ReadOnlySpan<byte> stored) => OpaqueValue.IsInteger(stored) ? stored : Beneath(stored);

    /// <summary>Decodes the integer of a stored value, or else its string.</summary>
    /// <exception cref="Errors.CorruptionException">The bytes are not a field value.</exception>
    public static FieldValue DecodeCopy(ReadOnlySpan<byte> stored) => OpaqueValue.Decode(IsPair(stored) ? Beneath(stored) : stored);

    private static bool IsPair(ReadOnlySpan<byte> stored) =>
        stored is [PairTag, ..] and { Length: > StringOffset } && OpaqueValue.IsInteger(stored[1..StringOffset]) && stored[StringOffset] == OpaqueValue.TextTag;
}
