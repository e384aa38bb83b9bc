using System.Collections.Immutable;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Retention;

/// <summary>What has expired under several limits per scope: the data that all limits of any one scope expire. Safe for concurrent use.</summary>
internal sealed class ExpiryHorizons
{
    private readonly TimeProvider _clock;
    private readonly RetentionPolicy[] _samples; // empty if any is unlimited
    private readonly RetentionOrigin[] _sampleMasks;
    private readonly Dictionary<RetentionScope, TimeSpan> _periods; // the longest of each scope, if finite
    private readonly TenantOrigin _tenants;
    private readonly RetentionPolicy[] _policies;

    /// <summary>Combines the finite limits in force with former ones.</summary>
    public ExpiryHorizons(IReadOnlyDictionary<RetentionScope, RetentionLimit> current, IEnumerable<FormerLimit> former, TimeProvider clock)
    {
        _clock = clock;
        ILookup<RetentionScope, RetentionLimit> earlier = former.ToLookup(entry => entry.Scope, entry => entry.Limit);
        Dictionary<RetentionScope, RetentionLimit[]> finite = current
            .Where(entry => entry.Key is not SizeScope && !earlier[entry.Key].Any(limit => limit.IsUnlimited))
            .ToDictionary(entry => entry.Key, entry => earlier[entry.Key].Append(entry.Value).ToArray());
        finite.Remove(new SamplesScope(), out RetentionLimit[]? samples);
        _samples = [.. (samples ?? []).Select(limit => new RetentionPolicy(limit.Period, limit.Rules, clock))];
        _sampleMasks = Array.ConvertAll(_samples, policy => new RetentionOrigin(policy));
        _periods = finite.ToDictionary(entry => entry.Key, entry => entry.Value.Max(limit => limit.Period!.Value));
        _tenants = new TenantOrigin(_periods.Keys.OfType<TenantScope>().ToImmutableDictionary(scope => scope.Tenant, scope => _periods[scope]), clock);
        _policies = RetentionPolicy.Of(_periods.Keys.OfType<PolicyScope>().Select(scope => (scope, _periods[scope])), clock);
        WithRollups = new SampleMasks([_tenants, .. _policies.Select(policy => new RetentionOrigin(policy))]);
    }

    /// <summary>Masks what expires together with its rollups: by the limits of tenants and policies.</summary>
    public SampleMasks WithRollups { get; }

    /// <summary>The raw samples of all series have expired before this time.</summary>
    public long OldestKeptNs => _samples.Length == 0 ? long.MinValue : _samples.Min(policy => policy.OldestKeptTimestampNs);

    /// <summary>The oldest kept time of each finite limit of raw samples.</summary>
    public IEnumerable<long> OfSamples => _samples.SelectMany(policy => policy.OldestKeptByRule()).Where(keptNs => keptNs != long.MinValue);

    /// <summary>No raw sample has expired from this time on.</summary>
    public long AllKeptFromNs => _samples.Concat(_policies).SelectMany(policy => policy.OldestKeptByRule()).Append(_tenants.AllKeptFromNs).Max();

    /// <summary>The raw samples of a series have expired before this time.</summary>
    public long OldestKeptNsOf(ReadOnlySpan<byte> storedLabels)
    {
        long keptNs = _samples.Length == 0 ? long.MinValue : long.MaxValue;
        foreach (RetentionPolicy policy in _samples)
        {
            keptNs = Math.Min(keptNs, policy.OldestKeptNsOf(storedLabels));
        }

        foreach (RetentionPolicy policy in _policies)
        {
            keptNs = Math.Max(keptNs, policy.OldestKeptNsOf(storedLabels));
        }

        TenantId owner = SeriesNamespace.OwnerOf(storedLabels);
        return Math.Max(keptNs, _tenants.OldestKeptNs(owner));
    }

    /// <summary>Returns true if a block has expired, whichever series it has.</summary>
    public bool IsExpired(BlockMeta block) => block.RollupNs == 0
        ? block.Range.MaxTimeNs < OldestKeptNs
        : _periods.TryGetValue(new RollupScope(block.RollupNs), out TimeSpan kept)
            && RollupSet.IsExpired(block, kept, Timestamps.FromDateTimeOffset(_clock.GetUtcNow()));

    /// <summary>Masks the expired data of a block, except for the samples that wait for their rollups.</summary>
    public ISeriesMask? MaskOf(Block block, RollupHold? hold = null)
    {
        ISeriesMask? samples = block.Meta.RollupNs > 0 ? null : Intersect(Array.ConvertAll(_sampleMasks, origin => origin.MaskOf(block)));
        return SampleMasks.Join(WithRollups.Of(block), hold is null ? samples : hold.Apply(samples, block, this));
    }

    private static ISeriesMask? Intersect(ISeriesMask?[] masks) =>
        masks.Length == 0 ? null : masks.Aggregate((left, right) => left is null || right is null ? null : new EarlierMask(left, right));

    // Retention masks all times up to a horizon, so the intersection of two masks is the one that ends first.
    private sealed class EarlierMask(ISeriesMask left, ISeriesMask right) : ISeriesMask
    {
        public HiddenTimes? Of(uint series) => left.Of(series) is { } first && right.Of(series) is { } second
            ? (first.Ranges[0].MaxTimeNs <= second.Ranges[0].MaxTimeNs ? first : second)
            : null;
    }
}
