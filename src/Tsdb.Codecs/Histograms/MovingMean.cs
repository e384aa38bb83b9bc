using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Histograms;

/// <summary>Predicts each delta of a <see cref="CountForm.Drifting"/> column from the earlier ones. Part of the format.</summary>
/// <param name="first">The prediction for the first delta.</param>
/// <param name="smoothing">Each delta has a weight of 2^-smoothing; with 0 the mean is the last delta.</param>
internal struct MovingMean(ulong first, int smoothing)
{
    /// <summary>The bit width of the smoothing field.</summary>
    public const int SmoothingBits = 2;

    private ulong _scaled = first << smoothing;

    /// <summary>Encodes the next delta as a residual.</summary>
    public ulong ResidualOf(ulong rise)
    {
        ulong mean = _scaled >> smoothing;
        Update(rise, mean);
        return ZigZag.Encode(unchecked((long)(rise - mean)));
    }

    /// <summary>Decodes the next delta from its residual.</summary>
    public ulong RiseOf(ulong residual)
    {
        ulong mean = _scaled >> smoothing;
        ulong rise = unchecked(mean + (ulong)ZigZag.Decode(residual));
        Update(rise, mean);
        return rise;
    }

    // Ignore decreases: the rate is unchanged after a counter reset.
    private void Update(ulong rise, ulong mean) => _scaled = rise < CountColumn.MaxCounted ? unchecked(_scaled + rise - mean) : _scaled;
}
