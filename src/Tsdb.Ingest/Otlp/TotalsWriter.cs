using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Writes the running totals and the rejected deltas of a request, and counts its work. Not thread-safe; reused.</summary>
/// <param name="sink">Accepts samples and rejections.</param>
internal sealed class TotalsWriter(SampleSink sink)
{
    // Above the size of any rewrite for a late delta, which should be appended whole.
    private const int MaxUnappendedValues = 4 * OtlpLimits.MaxValuesAfterDelta;

    private readonly List<DeltaLedger.Entry> _entries = [];
    private readonly HashSet<ulong> _rejected = []; // fingerprints: one point can have many series
    private long _values;
    private long _unappendedValues;

    /// <summary>Data points rejected since <see cref="Begin"/>.</summary>
    public long RejectedPoints { get; private set; }

    /// <summary>True if the request has reached <see cref="OtlpLimits.MaxTotalValues"/>.</summary>
    public bool IsExhausted => _values > OtlpLimits.MaxTotalValues;

    /// <summary>Begins a request.</summary>
    public void Begin()
    {
        RejectedPoints = _values = _unappendedValues = 0;
        _entries.Clear();
        _rejected.Clear();
    }

    /// <summary>Counts values that were read or added up.</summary>
    public void Count(long values) => _values += values;

    /// <summary>Returns true if a first delta gets a zero at its start.</summary>
    public bool TakesZero(long startMs, long timeMs) => sink.AcceptsStart(startMs, timeMs);

    /// <summary>Writes a total.</summary>
    public void Write<T>(ITotalKind<T> kind, SeriesHandle series, long timeMs, T total)
    {
        kind.Write(sink, series, timeMs, total);
        _values += kind.SizeOf(total);
        _unappendedValues += kind.SizeOf(total);
        if (_unappendedValues > MaxUnappendedValues)
        {
            sink.Append();
            _unappendedValues = 0;
        }
    }

    /// <summary>Notes a delta for the ledger.</summary>
    public void Record(in DeltaLedger.Entry entry) => _entries.Add(entry);

    /// <summary>Rejects the data point of a delta.</summary>
    public void Reject(LabelSet series, ulong fingerprint, SeriesFault fault)
    {
        if (_rejected.Add(fingerprint))
        {
            RejectedPoints++;
            sink.Reject(new LabelSetText(series), fault, samples: 1);
        }
    }

    /// <summary>Appends the totals, and only then records their deltas: those of a failed append must be counted when they are retried.</summary>
    public void Commit(DeltaLedger ledger)
    {
        sink.Append();
        _unappendedValues = 0;
        foreach (DeltaLedger.Entry entry in _entries)
        {
            ledger.Record(entry);
        }

        _entries.Clear();
        _rejected.Clear();
    }

    private readonly struct LabelSetText(LabelSet labels) : ISeriesLabels
    {
        public void AddTo(SeriesText text)
        {
            foreach (Label label in labels)
            {
                text.Add(System.Text.Encoding.UTF8.GetBytes(label.Name), System.Text.Encoding.UTF8.GetBytes(label.Value));
            }
        }
    }
}
