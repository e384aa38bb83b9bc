using Tsdb.Encoding.Bits;

namespace Tsdb.Encoding.Histograms;

/// <summary>Foretells each rise of a <see cref="CountForm.Drifting"/> column from those before it. Part of the format.</summary>
/// <param name="first">What the first rise is expected to be.</param>
/// <param name="smoothing">Each rise moves the mean by one in two to the power of this: with 0 the mean is the last rise.</param>
internal struct MovingMean(ulong first, int smoothing)
{
    /// <summary>How many bits a smoothing has.</summary>
    public const int SmoothingBits = 2;

    private ulong _scaled = first << smoothing;

    /// <summary>What is written for the next rise.</summary>
    public ulong ResidualOf(ulong rise)
    {
        ulong mean = _scaled >> smoothing;
        Follow(rise, mean);
        return ZigZag.Encode(unchecked((long)(rise - mean)));
    }

    /// <summary>The next rise, from what was written for it.</summary>
    public ulong RiseOf(ulong residual)
    {
        ulong mean = _scaled >> smoothing;
        ulong rise = unchecked(mean + (ulong)ZigZag.Decode(residual));
        Follow(rise, mean);
        return rise;
    }

    // A fall leaves the mean alone: after a restart counts rise as they did.
    private void Follow(ulong rise, ulong mean) => _scaled = rise < CountColumn.MostCounted ? unchecked(_scaled + rise - mean) : _scaled;
}
