using Tsdb.Codecs.Entropy;

namespace Tsdb.Codecs.Integers;

/// <summary>Chooses a column's transform by estimating the residual cost on a few sample windows. Not thread-safe.</summary>
/// <remarks>The cost is the entropy, independent of any codebook, so the training and encoding passes make the same choice.</remarks>
internal sealed class TransformChooser
{
    private const int MaxSampled = 256;
    private const int WindowLength = 64;

    // A transform other than delta must save at least 3%, because the estimate comes from a small sample.
    private const double Worthwhile = 0.97;

    private readonly ClassHistogram _histogram = new();
    private readonly long[] _sampled = new long[MaxSampled];
    private readonly long[] _sorted = new long[MaxSampled];
    private readonly long[] _residuals = new long[MaxSampled];
    private int _windowLength;
    private int _sampledCount;

    /// <summary>Chooses for at least two integers.</summary>
    public Transform Choose(ReadOnlySpan<long> integers, out long center)
    {
        Sample(integers);
        long step = MedianStep();
        Transform best = Transform.Delta;
        center = step;
        double cost = CostBits(Transform.Delta, step);
        if (cost == 0)
        {
            return best; // optimal: the sampled steps are all equal
        }

        cost *= Worthwhile;
        Consider(Transform.Level, MedianLevel(), ref best, ref center, ref cost);
        Consider(Transform.DeltaOfDelta, integers[1] - integers[0], ref best, ref center, ref cost);
        Consider(Transform.Line, step, ref best, ref center, ref cost);
        return best;
    }

    private void Consider(Transform transform, long candidateCenter, ref Transform best, ref long center, ref double cost)
    {
        double candidate = CostBits(transform, candidateCenter);
        if (candidate < cost)
        {
            (best, center, cost) = (transform, candidateCenter, candidate);
        }
    }

    private void Sample(ReadOnlySpan<long> integers)
    {
        if (integers.Length <= MaxSampled)
        {
            integers.CopyTo(_sampled);
            _sampledCount = _windowLength = integers.Length;
            return;
        }

        _windowLength = WindowLength;
        _sampledCount = MaxSampled;
        int windows = MaxSampled / WindowLength;
        for (int i = 0; i < windows; i++)
        {
            int start = (int)((long)(integers.Length - WindowLength) * i / (windows - 1));
            integers.Slice(start, WindowLength).CopyTo(_sampled.AsSpan(i * WindowLength));
        }
    }

    private long MedianStep()
    {
        int count = 0;
        for (int start = 0; start < _sampledCount; start += _windowLength)
        {
            for (int i = start + 1; i < start + _windowLength; i++)
            {
                _sorted[count++] = _sampled[i] - _sampled[i - 1];
            }
        }

        return Median(count);
    }

    private long MedianLevel()
    {
        _sampled.AsSpan(0, _sampledCount).CopyTo(_sorted);
        return Median(_sampledCount);
    }

    // Hoare's selection (Algorithm 65, CACM 1961): only the median needs to be in its sorted position.
    private long Median(int count)
    {
        int low = 0;
        int high = count - 1;
        int wanted = count / 2;
        while (low < high)
        {
            long pivot = _sorted[(low + high) / 2];
            int left = low;
            int right = high;
            while (left <= right)
            {
                while (_sorted[left] < pivot)
                {
                    left++;
                }

                while (pivot < _sorted[right])
                {
                    right--;
                }

                if (left <= right)
                {
                    (_sorted[left], _sorted[right]) = (_sorted[right], _sorted[left]);
                    left++;
                    right--;
                }
            }

            low = wanted > right ? left : low;
            high = wanted < left ? right : high;
            if (right < wanted && wanted < left)
            {
                break;
            }
        }

        return _sorted[wanted];
    }

    private double CostBits(Transform transform, long center)
    {
        _histogram.Clear();
        for (int start = 0; start < _sampledCount; start += _windowLength)
        {
            ReadOnlySpan<long> window = _sampled.AsSpan(start, Math.Min(_windowLength, _sampledCount - start));
            long windowCenter = transform == Transform.DeltaOfDelta ? window[1] - window[0] : center;
            Residuals.Take(transform, windowCenter, window, _residuals);
            for (int i = 1; i < window.Length; i++)
            {
                _histogram.Add(ResidualClasses.Of(_residuals[i]));
            }
        }

        return _histogram.EntropyBits() + _histogram.RawBits();
    }
}
