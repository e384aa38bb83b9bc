using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Query.Numerics;
using Tsdb.Sql.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;

namespace Tsdb.Sql.Scans;

/// <summary>Computes a <see cref="Summary"/> for numbered groups, from runs of values or from their statistics. Not thread-safe.</summary>
internal sealed class Summarizer(Summary summary, BatchMemory memory)
{
    private readonly SummaryKind _kind = summary.Kind;
    private readonly FieldType _input = summary.Field?.Type.Storage ?? FieldType.None;
    private readonly FieldType _result = summary.Column.Type.Storage;
    private readonly StringTable _strings = new(memory);
    private State[] _states = [];

    public Summary Summary => summary;

    public void AddGroup(int group) => memory.Reserve(ref _states, group + 1L, group)[group] = default;

    /// <summary>Adds some rows of a batch whose only column, if any, has no nulls.</summary>
    public void Add(int group, in Batch rows, int start, int count)
    {
        ref State state = ref _states[group];
        if (_kind is SummaryKind.Sum or SummaryKind.Avg)
        {
            AddSum(ref state, rows.Columns[0].Bits.Slice(start, count));
        }
        else if (_kind != SummaryKind.Count)
        {
            ref readonly ColumnVector values = ref rows.Columns[0];
            int row = start + IndexOfBest(values.Bits.Slice(start, count));
            Select(ref state, _input == FieldType.Text ? _strings.Add(values.TextAt(row)) : values.Bits[row], rows.TimesNs[row]);
        }

        state.Count += count;
    }

    public void Add(int group, in ColumnRun run)
    {
        ref State state = ref _states[group];
        RunStatistics statistics = run.Statistics.GetValueOrDefault();
        if (_kind is SummaryKind.Sum or SummaryKind.Avg)
        {
            AddSum(ref state, [BitsOf(statistics.Sum)]);
        }
        else if (_kind != SummaryKind.Count)
        {
            Select(ref state, BitsOf(_kind == SummaryKind.Min ? statistics.Min : statistics.Max), run.MinTimeNs);
        }

        state.Count += run.Count;
    }

    /// <summary>Appends the results of some groups.</summary>
    public void Emit(int start, int count, ColumnBuffer results)
    {
        foreach (ref readonly State state in _states.AsSpan(start, count))
        {
            bool isNull = state.Count == 0 && _kind != SummaryKind.Count;
            results.Extend(1, isNull ? FieldType.None : _result)[0] = isNull ? 0 : ResultOf(state, results);
        }
    }

    private long ResultOf(in State state, ColumnBuffer results) => (_kind, _result) switch
    {
        (SummaryKind.Count, _) => state.Count,
        (SummaryKind.Sum, FieldType.Signed64) => checked((long)state.IntegerSum),
        (SummaryKind.Sum, FieldType.Unsigned64) => (long)checked((ulong)state.IntegerSum),
        (SummaryKind.Sum, _) => BitConverter.DoubleToInt64Bits(SumOf(state)),
        (SummaryKind.Avg, _) => BitConverter.DoubleToInt64Bits(SumOf(state) / state.Count),
        (_, FieldType.Text) => results.Strings.Add(_strings[state.Bits]),
        _ => summary.SelectsTime ? state.TimeNs : state.Bits,
    };

    private double SumOf(in State state) => _input == FieldType.Float64 ? state.FloatSum.Total : (double)state.IntegerSum;

    private long BitsOf(double number) => _input == FieldType.Float64 ? BitConverter.DoubleToInt64Bits(number) : (long)number;

    private void AddSum(ref State state, ReadOnlySpan<long> values)
    {
        if (_input == FieldType.Float64)
        {
            state.FloatSum.Add(Vectorized.Sum(MemoryMarshal.Cast<long, double>(values)));
        }
        else
        {
            state.IntegerSum += Vectorized.SumExactly(values, isSigned: _input == FieldType.Signed64);
        }
    }

    private int IndexOfBest(ReadOnlySpan<long> values) => (_kind, _input) switch
    {
        (SummaryKind.First, _) => 0,
        (SummaryKind.Last, _) => values.Length - 1,
        (_, FieldType.Float64) => Vectorized.IndexOfExtreme(MemoryMarshal.Cast<long, double>(values), _kind == SummaryKind.Max),
        (_, FieldType.Unsigned64) => Vectorized.IndexOfExtreme(MemoryMarshal.Cast<long, ulong>(values), _kind == SummaryKind.Max),
        _ => Vectorized.IndexOfExtreme(values, _kind == SummaryKind.Max),
    };

    private void Select(ref State state, long bits, long timeNs)
    {
        if (state.Count == 0 || Beats(bits, timeNs, state))
        {
            (state.Bits, state.TimeNs) = (bits, timeNs);
        }
    }

    // The earliest of equal extremes wins, and the greatest value of one time, so the order of the series does not matter.
    private bool Beats(long bits, long timeNs, in State best)
    {
        int byTime = timeNs.CompareTo(best.TimeNs);
        int byValue = _input switch
        {
            FieldType.Float64 => BitConverter.Int64BitsToDouble(bits).CompareTo(BitConverter.Int64BitsToDouble(best.Bits)),
            FieldType.Unsigned64 => ((ulong)bits).CompareTo((ulong)best.Bits),
            FieldType.Text => TextOrder.Compare(_strings[bits], _strings[best.Bits]),
            _ => bits.CompareTo(best.Bits),
        };
        int sign = _kind is SummaryKind.Max or SummaryKind.Last ? 1 : -1;
        (int first, int second) = summary.IsAtEnd ? (sign * byTime, byValue) : (sign * byValue, -byTime);
        return first > 0 || (first == 0 && second > 0);
    }

    /// <summary>A count, with either a sum or a selected value.</summary>
    [StructLayout(LayoutKind.Explicit)]
    private struct State
    {
        [FieldOffset(0)]
        public Int128 IntegerSum;

        [FieldOffset(0)]
        public CompensatedSum FloatSum;

        [FieldOffset(0)]
        public long Bits;

        [FieldOffset(8)]
        public long TimeNs;

        [FieldOffset(16)]
        public long Count;
    }
}
