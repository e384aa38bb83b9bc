using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Merges deltas into the stored totals of one series, in one pass in time order. Used once, with the ledger's gate held.</summary>
/// <typeparam name="T">The type of its samples.</typeparam>
/// <param name="kind">Adds them.</param>
/// <param name="series">The series.</param>
/// <param name="labels">Its labels.</param>
/// <param name="ledger">Knows which deltas recent samples contain.</param>
/// <param name="writer">Accepts the new totals.</param>
internal sealed class RunningTotals<T>(ITotalKind<T> kind, SeriesHandle series, LabelSet labels, DeltaLedger ledger, TotalsWriter writer)
{
    private const long MinGapMs = 30_000; // after a shorter gap, a 1-minute range still contains the previous sample
    private const long LookbackMs = 5 * 60_000;
    private const long AssumedIntervalMs = 60_000; // the default export interval of the SDKs
    private const double RoundingError = 1e-14; // relative; each late delta rounds the totals after it once more

    private readonly List<(long TimeMs, T Total)> _stored = [];
    private int _next; // the first stored sample that was not passed yet
    private (long TimeMs, T Total)? _last; // the latest sample passed or written, with its new value
    private (T Sum, bool IsAny) _added; // the deltas counted so far, which later stored samples lack

    /// <summary>Adds deltas, given in any order, and writes the samples that change.</summary>
    public void Add(List<Delta<T>> deltas, StoredTotals stored)
    {
        SeriesFault fault = writer.IsExhausted ? SeriesFault.TooManyTotals : Read(stored, deltas.Min(static delta => delta.TimeMs));
        foreach (IGrouping<long, Delta<T>> sameEnd in deltas.OrderBy(static delta => delta.TimeMs).GroupBy(static delta => delta.TimeMs))
        {
            fault = fault == SeriesFault.None && writer.IsExhausted ? SeriesFault.TooManyTotals : fault;
            if (fault != SeriesFault.None)
            {
                Reject(sameEnd, fault);
                continue;
            }

            PassStoredBefore(sameEnd.Key);
            Delta<T>[] distinct = [.. sameEnd.Where(delta => !kind.IsStale(delta.Value)).DistinctBy(static delta => delta.Fingerprint)];
            if (_next < _stored.Count && _stored[_next].TimeMs == sameEnd.Key)
            {
                AddToStored(sameEnd.Key, distinct); // a staleness marker must not replace another stream's total
            }
            else if (distinct.Length > 0)
            {
                WriteBaseline(distinct[0]);
                AddAll(sameEnd.Key, distinct, stored: null);
            }
            else
            {
                writer.Write(kind, series, sameEnd.Key, sameEnd.First().Value);
            }
        }

        PassStoredBefore(long.MaxValue);
    }

    private SeriesFault Read(StoredTotals stored, long fromMs)
    {
        long values = 0;
        foreach ((long TimeMs, T Total) sample in stored.From(kind, labels, fromMs).TakeWhile(_ => values <= OtlpLimits.MaxValuesAfterDelta))
        {
            _stored.Add(sample);
            values += kind.SizeOf(sample.Total);
        }

        writer.Count(values);
        return values <= OtlpLimits.MaxValuesAfterDelta ? SeriesFault.None : SeriesFault.DeltaTooLate;
    }

    private void PassStoredBefore(long timeMs)
    {
        for (; _next < _stored.Count && _stored[_next].TimeMs < timeMs; _next++)
        {
            _last = (_stored[_next].TimeMs, Updated(_stored[_next].Total));
            if (_added.IsAny)
            {
                writer.Write(kind, series, _last.Value.TimeMs, _last.Value.Total);
            }
        }
    }

    private T Updated(T stored) => _added.IsAny && kind.TryAdd(stored, _added.Sum, out T sum) ? sum : stored;

    // The sample is written even if all deltas are retries: their sender must not be acknowledged before it is on disk.
    private void AddToStored(long timeMs, Delta<T>[] deltas)
    {
        double total = kind.AmountOf(_stored[_next].Total);
        double previous = _next == 0 ? 0 : kind.AmountOf(_stored[_next - 1].Total);
        if (ledger.IncrementOf(series, timeMs) is { } recorded && IsIncrement(recorded, previous, total))
        {
            deltas = [.. deltas.Where(delta => !ledger.Contains(series, timeMs, delta.Fingerprint))];
        }
        else
        {
            // After a restart or failover, only the totals are known. Deltas that account for them exactly are a retry; other deltas may or may not be
            // included.
            double amount = deltas.Sum(delta => kind.AmountOf(delta.Value));
            Reject(amount == 0 || IsIncrement(amount, previous, total) ? [] : deltas, SeriesFault.AmbiguousDelta);
            deltas = [];
        }

        AddAll(timeMs, deltas, (timeMs, Updated(_stored[_next++].Total)));
    }

    private static bool IsIncrement(double increment, double previous, double total) =>
        !(Math.Abs(total - previous - increment) > RoundingError * Math.Max(Math.Abs(total), Math.Abs(previous))); // true where a total is NaN

    private void AddAll(long timeMs, Delta<T>[] deltas, (long TimeMs, T Total)? stored)
    {
        double previous = _last is { } last ? kind.AmountOf(last.Total) : 0;
        (long TimeMs, T Total)? sample = stored;
        foreach (Delta<T> delta in deltas)
        {
            // A histogram that cannot be added to the previous total starts a new one, like a process that has restarted.
            T total = delta.Value;
            if (sample is not { } shared)
            {
                total = _last is { } before && kind.TryAdd(before.Total, delta.Value, out T sum) ? sum : total;
            }
            else
            {
                writer.Count(kind.SizeOf(shared.Total));
                if (writer.IsExhausted || !kind.TryAdd(shared.Total, delta.Value, out total))
                {
                    writer.Reject(labels, delta.Fingerprint, writer.IsExhausted ? SeriesFault.TooManyTotals : SeriesFault.IncompatibleDelta);
                    continue;
                }
            }

            writer.Record(new DeltaLedger.Entry(series, timeMs, delta.Fingerprint, kind.AmountOf(total) - previous, IsFirst: sample is null));
            sample = (timeMs, total);
            if (_next < _stored.Count)
            {
                _added = (_added.IsAny && kind.TryAdd(_added.Sum, delta.Value, out T sum) ? sum : delta.Value, true);
            }
        }

        _last = sample;
        writer.Write(kind, series, timeMs, sample!.Value.Total);
    }

    // rate and increase need a sample shortly before a delta to see it: a zero before the first, and the unchanged total after a pause.
    // It is written 1 ms after the start, because at the start itself the previous delta ends, which may still arrive.
    private void WriteBaseline(Delta<T> delta)
    {
        long timeMs = delta.StartMs + 1;
        bool isNeeded;
        if (_last is not { } last)
        {
            isNeeded = delta.StartMs > 0 && writer.TakesZero(timeMs, delta.TimeMs);
        }
        else if (delta.StartMs > 0 && timeMs < delta.TimeMs && delta.TimeMs - delta.StartMs < LookbackMs)
        {
            isNeeded = delta.StartMs - last.TimeMs > MinGapMs;
        }
        else
        {
            timeMs = delta.TimeMs - AssumedIntervalMs + 1;
            isNeeded = delta.TimeMs - last.TimeMs >= LookbackMs;
        }

        if (isNeeded)
        {
            _last = (timeMs, _last is { } unchanged ? unchanged.Total : kind.ZeroOf(delta.Value));
            writer.Write(kind, series, timeMs, _last.Value.Total);
            writer.Record(new DeltaLedger.Entry(series, timeMs, Fingerprint: 0, Increment: 0, IsFirst: true));
        }
    }

    private void Reject(IEnumerable<Delta<T>> deltas, SeriesFault fault)
    {
        foreach (Delta<T> delta in deltas)
        {
            writer.Reject(labels, delta.Fingerprint, fault);
        }
    }
}
