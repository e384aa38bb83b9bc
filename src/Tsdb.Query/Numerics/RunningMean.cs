namespace Tsdb.Query.Numerics;

/// <summary>A mean computed as a compensated sum divided by the count. Switches to an incremental mean if the sum would overflow.</summary>
internal struct RunningMean
{
    /// <summary>The numbers that <see cref="WriteState"/> writes.</summary>
    public const int StateLength = 4;

    private CompensatedSum _sum; // once _isIncremental: the mean itself
    private double _count;
    private bool _isIncremental;

    /// <summary>Adds a number.</summary>
    public void Add(double value)
    {
        _count++;
        if (_count == 1)
        {
            _sum.Sum = value;
            return;
        }

        if (!_isIncremental)
        {
            CompensatedSum next = _sum;
            next.Add(value);
            if (!double.IsInfinity(next.Sum))
            {
                _sum = next;
                return;
            }

            _isIncremental = true;
            _sum.Sum /= _count - 1;
            _sum.Compensation /= _count - 1;
        }

        double weight = (_count - 1) / _count;
        _sum.Sum *= weight;
        _sum.Compensation *= weight;
        _sum.Add(value / _count);
    }

    /// <summary>The mean of the numbers added; NaN when there are none.</summary>
    public readonly double Mean => _isIncremental ? _sum.Sum + _sum.Compensation : (_sum.Sum / _count) + (_sum.Compensation / _count);

    /// <summary>Writes the state of a mean of at least one number.</summary>
    public readonly void WriteState(Span<double> state) =>
        (state[0], state[1], state[2], state[3]) = (_sum.Sum, _sum.Compensation, _count, _isIncremental ? 1 : 0);

    /// <summary>Adds the numbers of another mean.</summary>
    public void MergeState(ReadOnlySpan<double> state)
    {
        var other = new RunningMean
        {
            _sum = new CompensatedSum { Sum = state[0], Compensation = state[1] },
            _count = state[2],
            _isIncremental = state[3] != 0,
        };
        double count = _count + other._count;
        CompensatedSum sum = _sum;
        sum.Add(other._sum);
        bool isIncremental = _isIncremental || other._isIncremental || double.IsInfinity(sum.Sum);
        if (isIncremental)
        {
            sum = ShareOfMean(count);
            sum.Add(other.ShareOfMean(count));
        }

        this = _count == 0 ? other : new RunningMean { _sum = sum, _count = count, _isIncremental = isIncremental };
    }

    // The contribution of these numbers to a mean of more.
    private readonly CompensatedSum ShareOfMean(double totalCount)
    {
        double divisor = _isIncremental ? totalCount / _count : totalCount;
        return new CompensatedSum { Sum = _sum.Sum / divisor, Compensation = _sum.Compensation / divisor };
    }
}
