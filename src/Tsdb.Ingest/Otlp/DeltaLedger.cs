using System.Runtime.InteropServices;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Records which deltas make up the totals that this process wrote recently for a tenant, to distinguish a retry from another stream's delta with the same
/// end time. The caller of a method holds <see cref="Gate"/>.
/// </summary>
/// <remarks>
/// Two generations bound its memory to about 40 MB. A sample's deltas are evicted together with the sample, so a recorded sample is always complete.
/// </remarks>
internal sealed class DeltaLedger
{
    public const int GenerationSize = 200_000;

    private static long s_lastRotation;

    private Generation _young = new();
    private Generation _old = new();
    private long _lastSerial;

    /// <summary>Held from reading totals until the new ones are appended and recorded.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The deltas recorded since the young generation began.</summary>
    public int YoungCount { get; private set; }

    /// <summary>The deltas recorded while the old generation was young.</summary>
    public int OldCount { get; private set; }

    /// <summary>Orders the old generations of all ledgers.</summary>
    public long LastRotation { get; private set; }

    /// <summary>Returns by how much a recorded sample exceeded its predecessor; null if it is not recorded.</summary>
    public double? IncrementOf(SeriesHandle series, long timeMs) => GenerationOf(series, timeMs)?.Samples[(series, timeMs)].Increment;

    /// <summary>Returns true if a delta is part of a recorded sample.</summary>
    public bool Contains(SeriesHandle series, long timeMs, ulong fingerprint) => GenerationOf(series, timeMs) is { } generation
        && generation.Samples[(series, timeMs)] is var sample
        && (sample.First == fingerprint || generation.Others.Contains((sample.Serial, fingerprint)));

    /// <summary>Records that a delta was appended.</summary>
    public void Record(in Entry entry)
    {
        if (entry.IsFirst)
        {
            _young.Samples[(entry.Series, entry.TimeMs)] = new Sample(++_lastSerial, entry.Fingerprint, entry.Increment);
        }
        else if (GenerationOf(entry.Series, entry.TimeMs) is { } generation)
        {
            ref Sample sample = ref CollectionsMarshal.GetValueRefOrNullRef(generation.Samples, (entry.Series, entry.TimeMs));
            sample = sample with { Increment = entry.Increment };
            generation.Others.Add((sample.Serial, entry.Fingerprint));
        }

        if (++YoungCount == GenerationSize)
        {
            Rotate();
        }
    }

    /// <summary>Replaces the old generation by the young one.</summary>
    public void Rotate() => (_old, _young, OldCount, YoungCount, LastRotation) = (_young, new(), YoungCount, 0, Interlocked.Increment(ref s_lastRotation));

    /// <summary>Evicts the old generation.</summary>
    public void EvictOld() => (_old, OldCount) = (new(), 0);

    private Generation? GenerationOf(SeriesHandle series, long timeMs) =>
        _young.Samples.ContainsKey((series, timeMs)) ? _young : _old.Samples.ContainsKey((series, timeMs)) ? _old : null;

    /// <summary>A delta that was added to a sample.</summary>
    /// <param name="Series">The sample's series.</param>
    /// <param name="TimeMs">Its timestamp.</param>
    /// <param name="Fingerprint">The delta.</param>
    /// <param name="Increment">By how much the sample now exceeds its predecessor.</param>
    /// <param name="IsFirst">True if the delta created the sample.</param>
    public readonly record struct Entry(SeriesHandle Series, long TimeMs, ulong Fingerprint, double Increment, bool IsFirst);

    // A sample that is deleted and written again gets a new serial number, and so does not inherit deltas.
    private readonly record struct Sample(long Serial, ulong First, double Increment);

    private sealed class Generation
    {
        public Dictionary<(SeriesHandle Series, long TimeMs), Sample> Samples { get; } = [];

        public HashSet<(long Serial, ulong Fingerprint)> Others { get; } = [];
    }
}
