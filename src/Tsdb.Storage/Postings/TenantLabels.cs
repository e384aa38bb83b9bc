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
/// How the labels of one tenant are stored: each name behind a prefix that is the tenant's, and before them all a label that names the owner. So tenants
/// share log, memtables and blocks, and no posting list. The default tenant has neither prefix nor owner. Immutable.
/// </summary>
/// <remarks>Part of the file formats (docs/formats.md#tenants); the reasons are in docs/decisions/0044.</remarks>
internal sealed class TenantLabels
{
    /// <summary>Begins each prefix, and is the name of the owner's label: the code point U+10FFFE, which never stands for a character.</summary>
    public const string Mark = "\U0010FFFE";

    /// <summary>Bytes of a prefix: the mark, and the tenant's number in eight hexadecimal digits.</summary>
    public const int PrefixBytes = MarkBytes + Digits;

    private const int MarkBytes = 4;
    private const int Digits = 8;
    private const int OwnerBytes = PrefixBytes + 2; // with the ends of name and value

    private readonly string _prefix;
    private readonly byte[] _prefixUtf8;

    private TenantLabels(TenantId tenant)
    {
        string number = tenant == TenantId.Default ? "" : tenant.Value.ToString("x8", CultureInfo.InvariantCulture);
        Tenant = tenant;
        Owner = new LabelMatcher(MatchType.Equal, Mark, number);
        _prefix = IsDefault ? "" : Mark + number;
        _prefixUtf8 = Text.UTF8.GetBytes(_prefix);
    }

    /// <summary>Those of the default tenant, which are stored as they are.</summary>
    public static TenantLabels Default { get; } = new(TenantId.Default);

    /// <summary><see cref="Mark"/> as UTF-8.</summary>
    public static ReadOnlySpan<byte> MarkUtf8 => "\U0010FFFE"u8;

    /// <summary>Whose they are.</summary>
    public TenantId Tenant { get; }

    /// <summary>True for the default tenant.</summary>
    public bool IsDefault => Tenant == TenantId.Default;

    /// <summary>Matches all stored series of the tenant, and no others.</summary>
    public LabelMatcher Owner { get; }

    /// <summary>What the tenant's stored names begin with.</summary>
    public ReadOnlySpan<byte> Prefix => _prefixUtf8;

    /// <summary>Those of a tenant.</summary>
    public static TenantLabels Of(TenantId tenant) => tenant == TenantId.Default ? Default : new TenantLabels(tenant);

    /// <summary>Says whether stored labels are of another tenant than the default one.</summary>
    public static bool HaveOwner(ReadOnlySpan<byte> stored) =>
        stored.Length >= OwnerBytes && stored.StartsWith(MarkUtf8) && stored[MarkBytes] == CanonicalLabels.Terminator;

    /// <summary>Whose series has these stored labels.</summary>
    public static TenantId OwnerOf(ReadOnlySpan<byte> stored) => HaveOwner(stored) ? Parse(stored.Slice(MarkBytes + 1, Digits)) : TenantId.Default;

    /// <summary>Whose a stored name is: that of a metric family or of a database.</summary>
    public static TenantId OwnerOfName(ReadOnlySpan<byte> stored) =>
        stored.Length >= PrefixBytes && stored.StartsWith(MarkUtf8) ? Parse(stored.Slice(MarkBytes, Digits)) : TenantId.Default;

    /// <summary>The labels of a stored series as its owner wrote them.</summary>
    /// <param name="stored">The stored labels.</param>
    /// <param name="buffer">Holds the result, unless that is <paramref name="stored"/> itself; null for a new one.</param>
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
            Append(label.StartsWith(MarkUtf8) ? label[PrefixBytes..] : label, written, ref length); // that of a rollup's column is nobody's
        }

        return written[..length];
    }

    /// <summary>The tenants that have series in an index, but for the default one.</summary>
    public static List<TenantId> OwnersIn(ILabelIndex index)
    {
        var owners = new OwnerCollector([]);
        index.VisitValues(MarkUtf8, ref owners);
        return owners.Found;
    }

    /// <summary>Says whether a stored name is one of this tenant's.</summary>
    public bool Owns(ReadOnlySpan<byte> storedName) => IsDefault ? !storedName.StartsWith(MarkUtf8) : storedName.StartsWith(Prefix);

    /// <summary>Says whether the tenant may write these labels: the default one could else pass its series off as another's.</summary>
    public bool MayWrite(ReadOnlySpan<byte> canonicalLabels)
    {
        for (ReadOnlySpan<byte> rest = IsDefault && canonicalLabels.Contains(MarkUtf8[0]) ? canonicalLabels : []; !rest.IsEmpty;)
        {
            if (!Owns(CanonicalLabels.TakeFirst(ref rest).Name))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The labels of one of the tenant's series as they are stored.</summary>
    /// <param name="canonicalLabels">Labels that it <see cref="MayWrite"/>.</param>
    /// <param name="room">Holds the result if that fits.</param>
    public ReadOnlySpan<byte> Stored(ReadOnlySpan<byte> canonicalLabels, Span<byte> room)
    {
        if (IsDefault)
        {
            return canonicalLabels;
        }

        int needed = OwnerBytes + canonicalLabels.Length + (canonicalLabels.Count(CanonicalLabels.Terminator) / 2 * PrefixBytes);
        Span<byte> stored = needed <= room.Length ? room : new byte[needed];
        int length = 0;
        Append(MarkUtf8, stored, ref length);
        stored[length++] = CanonicalLabels.Terminator;
        Append(Prefix[MarkBytes..], stored, ref length);
        stored[length++] = CanonicalLabels.Terminator;
        while (!canonicalLabels.IsEmpty)
        {
            Append(Prefix, stored, ref length);
            Append(TakeLabel(ref canonicalLabels), stored, ref length);
        }

        return stored[..length];
    }

    /// <summary>A name as it is stored. One that the tenant cannot have becomes the empty one, which nobody has.</summary>
    public string Stored(string name) => IsDefault && name.StartsWith(Mark, StringComparison.Ordinal) ? "" : _prefix + name;

    /// <summary>A stored name of this tenant's as it was written.</summary>
    public string AsWritten(string storedName) => storedName[_prefix.Length..];

    /// <summary>The matchers that find among the stored series of all tenants what a selector finds among those of this one.</summary>
    public IReadOnlyList<LabelMatcher> Stored(IReadOnlyList<LabelMatcher> matchers)
    {
        // A label that is required confines the selection by its name alone. The names from the mark on are the engine's own, and confine nothing.
        bool isConfined = matchers.Any(matcher => !matcher.MatchesEmpty);
        bool namesReserved = IsDefault && matchers.Any(matcher => matcher.NameUtf8.Span.SequenceCompareTo(MarkUtf8) >= 0);
        if (IsDefault && isConfined && !namesReserved)
        {
            return matchers;
        }

        IEnumerable<LabelMatcher> stored = matchers.Select(matcher => matcher.WithName(Stored(matcher.Name)));
        return isConfined && !namesReserved ? [.. stored] : [.. stored, Owner];
    }

    private static TenantId Parse(ReadOnlySpan<byte> digits) => Utf8Parser.TryParse(digits, out uint number, out _, 'x') ? new(number) : TenantId.Default;

    // With the ends of its name and value.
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

    private readonly record struct OwnerCollector(List<TenantId> Found) : ILabelValueVisitor
    {
        public ReadOnlySpan<byte> Prefix => [];

        public PostingBuffer Postings => throw new InvalidOperationException("No postings are wanted.");

        public bool Wants(ReadOnlySpan<byte> value)
        {
            if (Parse(value) is { Value: > 0 } owner)
            {
                Found.Add(owner);
            }

            return false;
        }
    }
}
