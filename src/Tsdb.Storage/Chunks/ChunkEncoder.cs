using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Codecs.Gorilla;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.Storage.Chunks;

/// <summary>Receives a finished chunk, whose bytes are borrowed for the call.</summary>
internal delegate void ChunkSink(in ChunkSlice chunk);

/// <summary>
/// Encodes samples of one series after another into Gorilla chunks that never cross a time window. Used by one thread; dispose it to return the buffers.
/// </summary>
/// <param name="maxSamples">The maximum number of samples per chunk.</param>
/// <param name="maxWords">The maximum number of 8-byte words per chunk.</param>
/// <param name="sink">Receives the chunks.</param>
internal sealed unsafe class ChunkEncoder(int maxSamples, int maxWords, ChunkSink sink) : IDisposable
{
    private readonly ulong* _words = (ulong*)NativeMemory.AlignedAlloc((nuint)maxWords * sizeof(ulong), 64);
    private long[] _timestampsNs = [];
    private double[] _values = [];
    private GorillaState _state;
    private int _count;
    private long _firstNs;
    private long _lastNs;

    /// <summary>Encodes the remaining samples of a column.</summary>
    public void Encode(IColumnReader column)
    {
        while (column.MoveNext())
        {
            int count = column.Current.Count;
            if (_values.Length < count)
            {
                _timestampsNs = new long[count];
                _values = new double[count];
            }

            column.Read(_timestampsNs, _values);
            for (int i = 0; i < count; i++)
            {
                Append(_timestampsNs[i], _values[i]);
            }
        }

        Finish();
    }

    /// <summary>Returns the buffers.</summary>
    public void Dispose() => NativeMemory.AlignedFree(_words);

    private void Append(long timestampNs, double value)
    {
        var words = new Span<ulong>(_words, maxWords);
        bool fits = _count > 0 && _count < maxSamples && timestampNs <= TimeWindow.EndOf(_firstNs)
            && GorillaEncoder.TryAppend(ref _state, words, timestampNs, value) == GorillaStatus.Appended;
        if (!fits)
        {
            Finish();
            _state = default;
            GorillaEncoder.Start(ref _state, words, GorillaEncoder.CoarsestUnit(timestampNs), timestampNs, value);
            _firstNs = timestampNs;
        }

        _count++;
        _lastNs = timestampNs;
    }

    private void Finish()
    {
        if (_count == 0)
        {
            return;
        }

        sink(new ChunkSlice
        {
            Data = (byte*)_words,
            LengthBytes = _state.LengthBytes,
            Count = _count,
            Codec = ChunkCodec.Gorilla,
            Unit = _state.Unit,
            Kind = SampleKind.Float,
            MinTimeNs = _firstNs,
            MaxTimeNs = _lastNs,
            Rank = 0,
        });
        _count = 0;
    }
}
