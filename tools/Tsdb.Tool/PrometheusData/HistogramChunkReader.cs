using Tsdb.Model.Histograms;
using Tsdb.Model.Samples;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Decodes a chunk of histograms with a common bucket layout. Single use.</summary>
/// <remarks>
/// The first sample is stored verbatim. Later samples use delta-of-delta for integers and timestamps, and XOR for doubles. A staleness marker has no buckets.
/// See <see cref="Ingest.RemoteRead.HistogramChunk"/> for the integer codes.
/// </remarks>
internal ref struct HistogramChunkReader
{
    private static readonly int[] VarbitSizes = [0, 3, 6, 9, 12, 18, 25, 56, 64];

    private readonly bool _isFloat;
    private HighBitReader _bits;
    private int _schema;
    private double _zeroThreshold;
    private HistogramSpan[] _positiveSpans = [];
    private HistogramSpan[] _negativeSpans = [];
    private double[] _customBounds = [];
    private Integer _time;
    private Integer _count;
    private Integer _zeroCount;
    private Integer[] _buckets = []; // the positive ones, then the negative
    private XorValue _floatCount;
    private XorValue _floatZeroCount;
    private XorValue _sum;
    private XorValue[] _floatBuckets = [];
    private int _positives;

    public HistogramChunkReader(ReadOnlySpan<byte> data, bool isFloat)
    {
        _isFloat = isFloat;
        _bits = new HighBitReader(data);
    }

    /// <summary>Adds the chunk's samples; false when it is malformed.</summary>
    public bool Read(SampleSeries samples)
    {
        int count = (int)_bits.Bits(16);
        int resetHeader = (int)_bits.Bits(8) >> 6;
        if (!TryReadLayout())
        {
            return false;
        }

        for (int i = 0; i < count; i++)
        {
            ReadSample(isFirst: i == 0);
            if (_bits.IsBad)
            {
                return false;
            }

            samples.Add(_time.Value, 0, Histogram(HintOf(resetHeader, i)));
        }

        return true;
    }

    // A counter reset starts a new chunk, so none occurs within one.
    private static CounterResetHint HintOf(int resetHeader, int index) => resetHeader switch
    {
        0b11 => CounterResetHint.Gauge,
        _ when index > 0 => CounterResetHint.NotReset,
        0b10 => CounterResetHint.Reset,
        _ => CounterResetHint.Unknown,
    };

    private bool TryReadLayout()
    {
        int threshold = (int)_bits.Bits(8);
        _zeroThreshold = threshold switch
        {
            0 => 0,
            255 => _bits.Double(),
            _ => Math.ScaleB(0.5, threshold - 243),
        };
        _schema = (int)ReadSigned();
        if (!TryReadSpans(out _positiveSpans, out _positives) || !TryReadSpans(out _negativeSpans, out int negatives))
        {
            return false;
        }

        if (_schema == NativeHistogram.CustomBucketsSchema && !TryReadCustomBounds())
        {
            return false;
        }

        _buckets = _isFloat ? [] : new Integer[_positives + negatives];
        _floatBuckets = _isFloat ? new XorValue[_positives + negatives] : [];
        return true;
    }

    private bool TryReadSpans(out HistogramSpan[] spans, out int buckets)
    {
        ulong count = ReadUnsigned();
        ulong total = 0;
        spans = count <= LoggedHistogram.MaxBuckets ? new HistogramSpan[count] : [];
        for (int i = 0; i < spans.Length; i++)
        {
            ulong length = ReadUnsigned();
            spans[i] = new HistogramSpan(unchecked((int)ReadSigned()), unchecked((uint)length));
            total += Math.Min(length, uint.MaxValue);
        }

        buckets = (int)Math.Min(total, int.MaxValue);
        return !_bits.IsBad && spans.Length == (int)Math.Min(count, int.MaxValue) && total <= LoggedHistogram.MaxBuckets && count <= LoggedHistogram.MaxBuckets;
    }

    private bool TryReadCustomBounds()
    {
        ulong count = ReadUnsigned();
        if (count > LoggedHistogram.MaxBuckets)
        {
            return false;
        }

        _customBounds = new double[count];
        for (int i = 0; i < _customBounds.Length; i++)
        {
            ulong thousandths = ReadUnsigned();
            _customBounds[i] = thousandths == 0 ? _bits.Double() : (thousandths - 1) / 1000.0;
        }

        return !_bits.IsBad;
    }

    private void ReadSample(bool isFirst)
    {
        ReadNext(ref _time, isFirst, isSigned: true);
        if (_isFloat)
        {
            ReadNext(ref _floatCount, isFirst);
            ReadNext(ref _floatZeroCount, isFirst);
        }
        else
        {
            ReadNext(ref _count, isFirst, isSigned: false);
            ReadNext(ref _zeroCount, isFirst, isSigned: false);
        }

        ReadNext(ref _sum, isFirst);
        if (StalenessMarker.Is(_sum.Value))
        {
            return;
        }

        for (int i = 0; i < _buckets.Length; i++)
        {
            ReadNext(ref _buckets[i], isFirst, isSigned: true);
        }

        for (int i = 0; i < _floatBuckets.Length; i++)
        {
            ReadNext(ref _floatBuckets[i], isFirst);
        }
    }

    private void ReadNext(ref XorValue value, bool isFirst)
    {
        if (isFirst)
        {
            value.Value = _bits.Double();
        }
        else
        {
            value.Read(ref _bits);
        }
    }

    private void ReadNext(ref Integer number, bool isFirst, bool isSigned)
    {
        if (isFirst)
        {
            number.Value = isSigned ? ReadSigned() : (long)ReadUnsigned();
            return;
        }

        number.Delta = unchecked(number.Delta + ReadSigned());
        number.Value = unchecked(number.Value + number.Delta);
    }

    private readonly NativeHistogram Histogram(CounterResetHint hint)
    {
        if (StalenessMarker.Is(_sum.Value))
        {
            return LoggedHistogram.StalenessMarkerOf(_isFloat);
        }

        return _isFloat
            ? new FloatHistogram
            {
                Schema = _schema,
                ResetHint = hint,
                ZeroThreshold = _zeroThreshold,
                Sum = _sum.Value,
                Count = _floatCount.Value,
                ZeroCount = _floatZeroCount.Value,
                PositiveSpans = _positiveSpans,
                PositiveCounts = Doubles(_floatBuckets.AsSpan(0, _positives)),
                NegativeSpans = _negativeSpans,
                NegativeCounts = Doubles(_floatBuckets.AsSpan(_positives)),
                CustomBounds = _customBounds,
            }
            : new IntegerHistogram
            {
                Schema = _schema,
                ResetHint = hint,
                ZeroThreshold = _zeroThreshold,
                Sum = _sum.Value,
                Count = (ulong)_count.Value,
                ZeroCount = (ulong)_zeroCount.Value,
                PositiveSpans = _positiveSpans,
                PositiveCounts = Counts(_buckets.AsSpan(0, _positives)),
                NegativeSpans = _negativeSpans,
                NegativeCounts = Counts(_buckets.AsSpan(_positives)),
                CustomBounds = _customBounds,
            };
    }

    private static double[] Doubles(ReadOnlySpan<XorValue> values)
    {
        var doubles = new double[values.Length];
        for (int i = 0; i < values.Length; i++)
        {
            doubles[i] = values[i].Value;
        }

        return doubles;
    }

    // A bucket is stored as its difference from the bucket before it.
    private static ulong[] Counts(ReadOnlySpan<Integer> differences)
    {
        var counts = new ulong[differences.Length];
        ulong before = 0;
        for (int i = 0; i < differences.Length; i++)
        {
            before = unchecked(before + (ulong)differences[i].Value);
            counts[i] = before;
        }

        return counts;
    }

    private long ReadSigned()
    {
        int size = VarbitSizes[_bits.Ones(8)];
        return size == 0 ? 0 : _bits.Signed(size);
    }

    private ulong ReadUnsigned() => _bits.Bits(VarbitSizes[_bits.Ones(8)]);

    private struct Integer
    {
        public long Value;
        public long Delta;
    }
}
