using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Results;

/// <summary>One series of a result: its points in time order.</summary>
/// <remarks>
/// The points are in pooled memory: reading them after the <see cref="QueryResult"/> is disposed throws <see cref="ObjectDisposedException"/>.
/// <see cref="Labels"/> and points that were already read, histograms included, stay valid.
/// </remarks>
[JsonConverter(typeof(ResultJsonConverter))]
public sealed class ResultSeries : IEnumerable<ResultPoint>
{
    private readonly StepGrid _grid;
    private readonly KeptColumn _column; // none for raw samples
    private readonly KeptColumns? _owner; // owns the pooled array; null for raw samples, which are not pooled
    private readonly long[] _timestampsNs;
    private readonly double[] _values;

    internal ResultSeries(LabelSet labels, KeptColumn column, KeptColumns owner, StepGrid grid)
    {
        Labels = labels;
        _column = column;
        _owner = owner;
        _grid = grid;
        _timestampsNs = [];
        _values = column.Memory;
        PointCount = column.Presence.CountSet();
    }

    /// <summary>Creates a series of raw samples. Histograms are in a parallel array that has null for each float.</summary>
    internal ResultSeries(LabelSet labels, long[] timestampsNs, double[] values, Histogram?[]? histograms)
    {
        Labels = labels;
        _column = new KeptColumn { Histograms = histograms };
        _timestampsNs = timestampsNs;
        _values = values;
        PointCount = values.Length;
    }

    /// <summary>The labels; without <c>__name__</c> where the query dropped it.</summary>
    public LabelSet Labels { get; }

    /// <summary>The number of points; at least 1.</summary>
    public int PointCount { get; }

    /// <summary>The histograms, indexed by step or raw sample index; null if all points are floats.</summary>
    internal Histogram?[]? Histograms => _column.Histograms;

    /// <summary>The value of each step; not for raw samples. Valid until the result is disposed.</summary>
    internal KeptColumn Column => _column;

    /// <summary>The points in time order: <c>foreach (ResultPoint point in series)</c> allocates nothing; LINQ does.</summary>
    public PointEnumerator GetEnumerator() => new(this);

    /// <inheritdoc/>
    IEnumerator<ResultPoint> IEnumerable<ResultPoint>.GetEnumerator()
    {
        foreach (ResultPoint point in this)
        {
            yield return point;
        }
    }

    /// <inheritdoc/>
    IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable<ResultPoint>)this).GetEnumerator();

    /// <summary>Formats the labels and, until the result is disposed, the first points.</summary>
    public override string ToString() => _owner is { IsDisposed: true } ? $"{Labels} (disposed)" : Copy().ToString();

    internal TsdbSeries Copy()
    {
        var points = new List<TsdbPoint>(PointCount);
        foreach (ResultPoint point in this)
        {
            points.Add(point.Copy());
        }

        return new TsdbSeries(Labels, points);
    }

    /// <summary>Enumerates the points of a series.</summary>
    public struct PointEnumerator
    {
        private readonly ResultSeries _series;
        private readonly double[] _values;
        private readonly Histogram?[]? _histograms; // null when all points are floats
        private readonly int _valuesStart; // after the presence words; 0 for raw samples, which have none
        private ulong _bits; // remaining steps of the current presence word
        private int _nextWord;
        private int _position;

        internal PointEnumerator(ResultSeries series)
        {
            _series = series;
            _values = series._values;
            _histograms = series._column.Histograms;
            _nextWord = series._column.Start;
            _valuesStart = series._column.ValuesStart;
            _position = -1;
        }

        /// <summary>The current point.</summary>
        public readonly ResultPoint Current
        {
            [MethodImpl(MethodImplOptions.AggressiveInlining)]
            get => _histograms?[_position] is { } histogram
                ? Of(histogram)
                : _valuesStart > 0
                ? new ResultPoint(_position, _series._grid.TimeNs(_position), ReadPooled(_valuesStart + _position - _series._column.Extent.First))
                : new ResultPoint(-1, _series._timestampsNs[_position], _values[_position]);
        }

        /// <summary>Advances to the next point; returns false at the end.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public bool MoveNext()
        {
            if (_valuesStart == 0)
            {
                return ++_position < _values.Length;
            }

            while (_bits == 0)
            {
                if (_nextWord == _valuesStart)
                {
                    return false;
                }

                _bits = BitConverter.DoubleToUInt64Bits(ReadPooled(_nextWord++));
            }

            _position = ((_nextWord - 1 - _series._column.Start) * 64) + BitOperations.TrailingZeroCount(_bits);
            _bits &= _bits - 1;
            return true;
        }

        // Checks after reading: if the owner was not disposed by then, the value is this query's.
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private readonly double ReadPooled(int index)
        {
            double value = _values[index];
            if (_series._owner!.IsDisposed)
            {
                ThrowDisposed();
            }

            return value;
        }

        [DoesNotReturn]
        private static void ThrowDisposed() => throw new ObjectDisposedException(
            nameof(QueryResult), "The result of this series was disposed. To keep its points, copy them first, for example with series.ToArray().");

        private readonly ResultPoint Of(Histogram histogram)
        {
            (int step, long timestampNs) = _valuesStart > 0 ? (_position, _series._grid.TimeNs(_position)) : (-1, _series._timestampsNs[_position]);
            return new ResultPoint(step, timestampNs, double.NaN) { Calculated = histogram };
        }
    }
}
