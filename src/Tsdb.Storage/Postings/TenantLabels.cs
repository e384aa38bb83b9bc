using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too
using Text = System.Text.Encoding; // Tsdb.Encoding is a namespace here

namespace Tsdb.Storage.Postings;

/// <summary>
/// Maps a tenant's labels to their stored form: each name gets the tenant's prefix, and an owner label is prepended. Tenants thus share the WAL, memtables and
/// blocks, but no posting list. The default tenant has no prefix or owner label. Immutable.
/// </summary>
/// <remarks>Part of the file formats (docs/formats.md#tenants); the reasons are in docs/decisions/0044.</remarks>
internal sealed class TenantLabels
{
    /// <summary>The noncharacter U+10FFFE, which starts each prefix and is the name of the owner label.</summary>
    public const string Marker = "\U0010FFFE";

    /// <summary>The prefix length: the marker plus the tenant id as 8 hex digits.</summary>
    public const int PrefixBytes = MarkerBytes + Digits;

    private const int MarkerBytes = 4;
    private const int Digits = 8;
    private const int OwnerBytes = PrefixBytes + 2; // including both terminators

    private readonly string _prefix;
    private readonly byte[] _prefixUtf8;

    private TenantLabels(TenantId tenant)
    {
        string number = tenant == TenantId.Default ? "" : tenant.Value.ToString("x8", CultureInfo.InvariantCulture);
        Tenant = tenant;
        Owner = new LabelMatcher(MatchType.Equal, Marker, number);
        _prefix = IsDefault ? "" : Marker + number;
        _prefixUtf8 = Text.UTF8.GetBytes(_prefix);
    }

    /// <summary>The mapping of the default tenant, whose labels are stored unchanged.</summary>
    public static TenantLabels Default { get; } = new(TenantId.Default);

    /// <summary><see cref="Marker"/> as UTF-8.</summary>
    public static ReadOnlySpan<byte> MarkerUtf8 => "\U0010FFFE"u8;

    public TenantId Tenant { get; }

    /// <summary>True for the default tenant.</summary>
    public bool IsDefault => Tenant == TenantId.Default;

    /// <summary>Matches all stored series of the tenant, and no others.</summary>
    public LabelMatcher Owner { get; }

    /// <summary>The prefix of the tenant's stored names.</summary>
    public ReadOnlySpan<byte> Prefix => _prefixUtf8;

    public static TenantLabels Of(TenantId tenant) => tenant == TenantId.Default ? Default : new TenantLabels(tenant);

    /// <summary>Returns true if stored labels belong to a tenant other than the default.</summary>
    public static bool HaveOwner(ReadOnlySpan<byte> stored) =>
        stored.Length >= OwnerBytes && stored.StartsWith(MarkerUtf8) && stored[MarkerBytes] == CanonicalLabels.Terminator;

    /// <summary>Returns the tenant that owns a stored series.</summary>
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

    /// <summary>Returns the tenants that have series in an index, except the default tenant.</summary>
    public static List<TenantId> OwnersIn(ILabelIndex index)
    {
        var owners = new List<TenantId>();
        IPairReader reader = index.ReadPairs();
        uint name = reader.FindName(MarkerUtf8);
        for ((uint pair, int left) = name == IPairReader.None ? default : reader.PairsOfName(name, []); left > 0; pair = reader.NextPair(pair), left--)
        {
            if (Parse(reader.ValueOf(pair)) is { Value: > 0 } owner)
            {
                owners.Add(owner);
            }
        }

        reader.Complete();
        return owners;
    }

    /// <summary>Returns true if a stored name belongs to this tenant.</summary>
    public bool Owns(ReadOnlySpan<byte> storedName) => IsDefault ? !storedName.StartsWith(MarkerUtf8) : storedName.StartsWith(Prefix);

    /// <summary>Returns true if the tenant may write these labels. Prevents the default tenant from impersonating another by using its prefix.</summary>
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

    /// <summary>The labels of one of the tenant's series as they are stored.</summary>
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

    /// <summary>Removes the tenant's prefix from a stored name.</summary>
    public string AsWritten(string storedName) => storedName[_prefix.Length..];

    /// <summary>Rewrites a selector's matchers so that they select only this tenant's stored series.</summary>
    public IReadOnlyList<LabelMatcher> Stored(IReadOnlyList<LabelMatcher> matchers)
    {
        // A required label restricts the selection to the tenant by its name alone. Names that sort at or after the marker are reserved and do not.
        bool isConfined = matchers.Any(matcher => !matcher.MatchesEmpty);
        bool namesReserved = IsDefault && matchers.Any(matcher => matcher.NameUtf8.Span.SequenceCompareTo(MarkerUtf8) >= 0);
        if (IsDefault && isConfined && !namesReserved)
        {
            return matchers;
        }

        IEnumerable<LabelMatcher> stored = matchers.Select(matcher => matcher.WithName(Stored(matcher.Name)));
        return isConfined && !namesReserved ? [.. stored] : [.. stored, Owner];
    }

    private static TenantId Parse(ReadOnlySpan<byte> digits) => Utf8Parser.TryParse(digits, out uint number, out _, 'x') ? new(number) : TenantId.Default;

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
