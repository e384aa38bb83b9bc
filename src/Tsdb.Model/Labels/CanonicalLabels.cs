using System.Text.Unicode;

namespace Tsdb.Model.Labels;

/// <summary>
/// The canonical byte form of a label set: for each label, sorted by name bytes, the name, <see cref="Terminator"/>, the value,
/// <see cref="Terminator"/>; all text UTF-8.
/// </summary>
/// <remarks>
/// Two label sets are equal if and only if these bytes are equal. The terminator 0xFF never occurs in UTF-8, so the form needs no escaping and has no length
/// limit. The WAL, memtable, blocks and queries all identify series in this form, which is part of the WAL format (docs/formats/wal.md). An empty value means
/// that the label is absent, so empty values are never encoded.
/// </remarks>
internal static class CanonicalLabels
{
    /// <summary>Terminates each name and value. Part of the WAL format; must not change.</summary>
    public const byte Terminator = 0xFF;

    /// <summary>
    /// Compares two canonical label sets in Prometheus' series order: label by label, name before value, bytewise, with a prefix sorting first.
    /// </summary>
    /// <returns>Negative, zero or positive if <paramref name="left"/> sorts before, equal to or after <paramref name="right"/>.</returns>
    public static int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        int common = left.CommonPrefixLength(right);
        if (common == left.Length || common == right.Length)
        {
            return left.Length - right.Length;
        }

        byte l = left[common];
        byte r = right[common];

        // A terminator ends a name or value that is a prefix of the other's: the shorter one sorts first.
        if (l == Terminator)
        {
            return -1;
        }

        return r == Terminator ? 1 : l - r;
    }

    /// <summary>Returns true if <paramref name="text"/> is valid UTF-8 (which excludes the terminator) and can therefore be a label name or value.</summary>
    public static bool IsValidText(ReadOnlySpan<byte> text) => Utf8.IsValid(text);

    /// <summary>
    /// Splits the first label off <paramref name="rest"/>, which must be canonical bytes and must not be empty.
    /// </summary>
    public static LabelView TakeFirst(scoped ref ReadOnlySpan<byte> rest)
    {
        int nameLength = rest.IndexOf(Terminator);
        ReadOnlySpan<byte> name = rest[..nameLength];
        rest = rest[(nameLength + 1)..];
        int valueLength = rest.IndexOf(Terminator);
        ReadOnlySpan<byte> value = rest[..valueLength];
        rest = rest[(valueLength + 1)..];
        return new LabelView(name, value);
    }

    /// <summary>Finds the value of label <paramref name="name"/>; empty when the label is absent.</summary>
    public static ReadOnlySpan<byte> ValueOf(ReadOnlySpan<byte> canonical, ReadOnlySpan<byte> name)
    {
        while (!canonical.IsEmpty)
        {
            LabelView label = TakeFirst(ref canonical);
            if (label.Name.SequenceEqual(name))
            {
                return label.Value;
            }
        }

        return [];
    }

    /// <summary>
    /// Returns true if <paramref name="bytes"/> is a canonical label set: complete labels, valid UTF-8, non-empty names in strictly ascending order, and
    /// non-empty values. File readers use it to validate their input.
    /// </summary>
    public static bool IsCanonical(ReadOnlySpan<byte> bytes)
    {
        bool isAscii = !bytes.ContainsAnyInRange((byte)0x80, (byte)(Terminator - 1)); // one pass instead of two calls for each label
        ReadOnlySpan<byte> previousName = [];
        while (!bytes.IsEmpty)
        {
            int nameLength = bytes.IndexOf(Terminator);
            if (nameLength <= 0)
            {
                return false;
            }

            ReadOnlySpan<byte> name = bytes[..nameLength];
            bytes = bytes[(nameLength + 1)..];
            int valueLength = bytes.IndexOf(Terminator);
            if (valueLength <= 0 || name.SequenceCompareTo(previousName) <= 0 || !(isAscii || (IsValidText(name) && IsValidText(bytes[..valueLength]))))
            {
                return false;
            }

            previousName = name;
            bytes = bytes[(valueLength + 1)..];
        }

        return true;
    }
}
