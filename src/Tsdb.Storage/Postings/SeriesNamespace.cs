using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Postings;

/// <summary>
/// A set of series that no selection in another namespace can see. Each label name is stored with the namespace's prefix, and an owner label is prepended, so
/// namespaces share the WAL, memtables and blocks, but no posting list. Immutable.
/// </summary>
/// <remarks>
/// A tenant has two: the main one, which PromQL reads, and the typed one, for strings and exact integers. The default tenant's main namespace has no prefix or
/// owner label. Part of the file formats (docs/formats/state-files.md#tenants); the reasons are in docs/decisions/0044.
/// </remarks>
internal sealed class SeriesNamespace
{
    /// <summary>The noncharacter U+10FFFE, which starts each prefix and is the name of the owner label.</summary>
    public const string Marker = "\U0010FFFE";

    /// <summary>The prefix length: the marker plus 8 digits.</summary>
    public const int PrefixBytes = MarkerBytes + Digits;

    private const int MarkerBytes = 4;
    private const int Digits = 8;
    private const int OwnerBytes = PrefixBytes + 2; // including both terminators

    // The digits are the tenant id in hex. A typed namespace takes its first digit from the second half of these, so it cannot collide with any tenant.
    private const string FirstDigits = "0123456789abcdefghijklmnopqrstuv";
    private const int TypedDigit = 16;

    private readonly string _prefix;
    private readonly byte[] _prefixUtf8;

    private SeriesNamespace(TenantId tenant, bool isTyped)
    {
        (Tenant, IsTyped) = (tenant, isTyped);
        string hex = tenant.Value.ToString("x8", CultureInfo.InvariantCulture);
        string number = IsDefault ? "" : FirstDigits[(int)(tenant.Value >> 28) + (isTyped ? TypedDigit : 0)] + hex[1..];
        Owner = new LabelMatcher(MatchType.Equal, Marker, number);
        _prefix = IsDefault ? "" : Marker + number;
        _prefixUtf8 = Text.UTF8.GetBytes(_prefix);
    }

    /// <summary>The default tenant's main namespace, whose labels are stored unchanged.</summary>
    public static SeriesNamespace Default { get; } = new(TenantId.Default, isTyped: false);

    /// <summary><see cref="Marker"/> as UTF-8.</summary>
    public static ReadOnlySpan<byte> MarkerUtf8 => "\U0010FFFE"u8;

    public TenantId Tenant { get; }

    /// <summary>True for a tenant's typed namespace, false for its main one.</summary>
    public bool IsTyped { get; }

    /// <summary>True for <see cref="Default"/>.</summary>
    public bool IsDefault => Tenant == TenantId.Default && !IsTyped;

    /// <summary>Matches all stored series of the namespace, and no others.</summary>
    public LabelMatcher Owner { get; }

    /// <summary>Matches the stored series of the namespace that are <see cref="ColocatedCopies"/>.</summary>
    public LabelMatcher Colocated => field ??= ColocatedCopies.Only.WithName(Stored(ColocatedCopies.Label));

    /// <summary>The prefix of the stored names.</summary>
    public ReadOnlySpan<byte> Prefix => _prefixUtf8;

    public static SeriesNamespace Of(TenantId tenant, bool isTyped = false) => tenant == TenantId.Default && !isTyped ? Default : new(tenant, isTyped);

    /// <summary>Returns the main and the typed namespace of a tenant.</summary>
    public static SeriesNamespace[] BothOf(TenantId tenant) => [Of(tenant), Of(tenant, isTyped: true)];

    /// <summary>Returns true if stored labels belong to a namespace other than <see cref="Default"/>.</summary>
    public static bool HaveOwner(ReadOnlySpan<byte> stored) =>
        stored.Length >= OwnerBytes && stored.StartsWith(MarkerUtf8) && stored[MarkerBytes] == CanonicalLabels.Terminator;

    /// <summary>Returns the kind of namespace that a stored series is in.</summary>
    public static NamespaceKind KindOf(ReadOnlySpan<byte> stored) =>
        !HaveOwner(stored) ? NamespaceKind.Default : AreTyped(stored[(MarkerBytes + 1)..]) ? NamespaceKind.Typed : NamespaceKind.Tenant;

    /// <summary>Returns true if a stored series is one of the <see cref="ColocatedCopies"/>.</summary>
    public static bool IsColocated(ReadOnlySpan<byte> stored) => KindOf(stored) == NamespaceKind.Typed && ColocatedCopies.Contains(stored);

    /// <summary>Returns the tenant that owns a stored series, in either of its namespaces.</summary>
    public static TenantId OwnerOf(ReadOnlySpan<byte> stored) => HaveOwner(stored) ? Parse(stored.Slice(MarkerBytes + 1, Digits)) : TenantId.Default;

    /// <summary>Returns the tenant that owns a stored metric family or database name.</summary>
    public static TenantId OwnerOfName(ReadOnlySpan<byte> stored) =>
        stored.Length >= PrefixBytes && stored.StartsWith(MarkerUtf8) ? Parse(stored.Slice(MarkerBytes, Digits)) : TenantId.Default;

    /// <summary>The labels of a stored series as its owner wrote them.</summary>
    /// <param name="stored">The stored labels.</param>
    /// <param name="buffer">Receives the result, unless that is <paramref name="stored"/> itself; null to allocate.</param>
    public static ReadOnlySpan<byte> AsWritten(ReadOnlySpan<byte> stored, ArrayBufferWriter<byte>? buffer = null)
    {
        if (!HaveOwner(stored))
        {
            return stored;
        }

        Span<byte> written = buffer is null ? new byte[stored.Length] : buffer.GetSpan(stored.Length);
        int length = 0;
        for (ReadOnlySpan<byte> rest = stored[OwnerBytes..]; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> label = TakeLabel(ref rest);
            Append(label.StartsWith(MarkerUtf8) ? label[PrefixBytes..] : label, written, ref length); // a rollup's column label has no prefix
        }

        return written[..length];
    }

    /// <summary>Copies some labels of a stored series as the main namespace of its tenant would store them, and returns their length.</summary>
    /// <param name="stored">The stored labels.</param>
    /// <param name="destination">At least as long as they are.</param>
    /// <param name="isWanted">Chooses the labels by their names as written.</param>
    public static int CopyToMain(ReadOnlySpan<byte> stored, Span<byte> destination, Func<ReadOnlySpan<byte>, bool> isWanted)
    {
        int prefixBytes = HaveOwner(stored) ? PrefixBytes : 0;
        int length = 0;
        bool isDefault = OwnerOf(stored) == TenantId.Default;
        byte firstDigit = (byte)FirstDigits[(int)(OwnerOf(stored).Value >> 28)];
        if (!isDefault)
        {
            Append(stored[..OwnerBytes], destination, ref length);
            destination[MarkerBytes + 1] = firstDigit;
        }

        for (ReadOnlySpan<byte> rest = prefixBytes > 0 ? stored[OwnerBytes..] : stored; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> label = TakeLabel(ref rest);
            if (!isWanted(label[prefixBytes..label.IndexOf(CanonicalLabels.Terminator)]))
            {
                continue;
            }

            Append(isDefault ? label[prefixBytes..] : label, destination, ref length);
            if (!isDefault)
            {
                destination[length - label.Length + MarkerBytes] = firstDigit;
            }
        }

        return length;
    }

    /// <summary>Returns the namespaces that have series in an index, except <see cref="Default"/>, unordered.</summary>
    public static List<SeriesNamespace> In(ILabelIndex index)
    {
        var found = new List<SeriesNamespace>();
        IPairReader reader = index.ReadPairs();
        uint name = reader.FindName(MarkerUtf8);
        for ((uint pair, int left) = name == IPairReader.None ? default : reader.PairsOfName(name, []); left > 0; pair = reader.NextPair(pair), left--)
        {
            if (reader.ValueOf(pair) is { Length: Digits } digits && Of(Parse(digits), AreTyped(digits)) is { IsDefault: false } owner)
            {
                found.Add(owner);
            }
        }

        reader.Complete();
        return [.. found.Concat(index.PackedNamespaces).Where(space => !space.IsDefault).DistinctBy(space => space.Owner.Value)];
    }

    /// <summary>Returns the matcher of a tenant's main namespace that corresponds to a stored matcher of either of its namespaces.</summary>
    public static LabelMatcher InMain(LabelMatcher stored) =>
        stored.Name == Marker && stored.ValueUtf8.Length == Digits ? Of(Parse(stored.ValueUtf8.Span)).Owner
        : stored.NameUtf8.Length > PrefixBytes && stored.NameUtf8.Span.StartsWith(MarkerUtf8)
            ? stored.WithName(Of(OwnerOfName(stored.NameUtf8.Span)).Stored(stored.Name[(Marker.Length + Digits)..]))
        : stored;

    /// <summary>Returns true if a stored series is in this namespace.</summary>
    public bool Contains(ReadOnlySpan<byte> stored) =>
        HaveOwner(stored) ? stored.Slice(MarkerBytes + 1, Digits).SequenceEqual(Owner.ValueUtf8.Span) : IsDefault;

    /// <summary>Returns true if a stored name belongs to this namespace.</summary>
    public bool Owns(ReadOnlySpan<byte> storedName) => IsDefault ? !storedName.StartsWith(MarkerUtf8) : storedName.StartsWith(Prefix);

    /// <summary>Returns true if these labels may be written. Prevents a write to <see cref="Default"/> from using the prefix of another namespace.</summary>
    public bool MayWrite(ReadOnlySpan<byte> canonicalLabels)
    {
        for (ReadOnlySpan<byte> rest = IsDefault && canonicalLabels.Contains(MarkerUtf8[0]) ? canonicalLabels : []; !rest.IsEmpty;)
        {
            if (!Owns(CanonicalLabels.TakeFirst(ref rest).Name))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The labels of one of the namespace's series as they are stored.</summary>
    /// <param name="canonicalLabels">Labels accepted by <see cref="MayWrite"/>.</param>
    /// <param name="buffer">Receives the result if it fits.</param>
    public ReadOnlySpan<byte> Stored(ReadOnlySpan<byte> canonicalLabels, Span<byte> buffer)
    {
        if (IsDefault)
        {
            return canonicalLabels;
        }

        int needed = OwnerBytes + canonicalLabels.Length + (canonicalLabels.Count(CanonicalLabels.Terminator) / 2 * PrefixBytes);
        Span<byte> stored = needed <= buffer.Length ? buffer : new byte[needed];
        int length = 0;
        Append(MarkerUtf8, stored, ref length);
        stored[length++] = CanonicalLabels.Terminator;
        Append(Prefix[MarkerBytes..], stored, ref length);
        stored[length++] = CanonicalLabels.Terminator;
        while (!canonicalLabels.IsEmpty)
        {
            Append(Prefix, stored, ref length);
            Append(TakeLabel(ref canonicalLabels), stored, ref length);
        }

        return stored[..length];
    }

    /// <summary>Returns the stored form of a name. A name that the tenant may not use maps to the empty name, which no series has.</summary>
    public string Stored(string name) => IsDefault && name.StartsWith(Marker, StringComparison.Ordinal) ? "" : _prefix + name;

    /// <summary>Removes the prefix from a stored name.</summary>
    public string AsWritten(string storedName) => storedName[_prefix.Length..];

    /// <summary>Rewrites a selector's matchers so that they select only this namespace's stored series.</summary>
    public IReadOnlyList<LabelMatcher> Stored(IReadOnlyList<LabelMatcher> matchers)
    {
        // A required label restricts the selection to the namespace by its name alone. Names that sort at or after the marker are reserved and do not.
        bool isConfined = matchers.Any(matcher => !matcher.MatchesEmpty);
        bool namesReserved = IsDefault && matchers.Any(matcher => matcher.NameUtf8.Span.SequenceCompareTo(MarkerUtf8) >= 0);
        if (IsDefault && isConfined && !namesReserved)
        {
            return matchers;
        }

        IEnumerable<LabelMatcher> stored = matchers.Select(matcher => matcher.WithName(Stored(matcher.Name)));
        return isConfined && !namesReserved ? [.. stored] : [.. stored, Owner];
    }

    private static bool AreTyped(ReadOnlySpan<byte> digits) => digits[0] >= FirstDigits[TypedDigit];

    private static TenantId Parse(ReadOnlySpan<byte> digits) =>
        FirstDigits.IndexOf((char)digits[0], StringComparison.Ordinal) is >= 0 and var first && Utf8Parser.TryParse(digits[1..], out uint rest, out _, 'x')
            ? new((uint)(first % TypedDigit) << 28 | rest)
            : TenantId.Default;

    // Includes the terminators of name and value.
    private static ReadOnlySpan<byte> TakeLabel(scoped ref ReadOnlySpan<byte> rest)
    {
        ReadOnlySpan<byte> all = rest;
        CanonicalLabels.TakeFirst(ref rest);
        return all[..^rest.Length];
    }

    private static void Append(scoped ReadOnlySpan<byte> bytes, scoped Span<byte> to, ref int length)
    {
        bytes.CopyTo(to[length..]);
        length += bytes.Length;
    }
}
