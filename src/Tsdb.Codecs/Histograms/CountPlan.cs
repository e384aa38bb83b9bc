using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Histograms;

/// <summary>How a <see cref="CountColumn"/> is to be written.</summary>
/// <param name="Form">The form.</param>
/// <param name="Parameter">The Rice parameter for deltas.</param>
/// <param name="GapParameter">The Rice parameter for gaps, for <see cref="CountForm.Sparse"/>.</param>
/// <param name="Center">The mean delta for <see cref="CountForm.Centred"/>; the initial mean for <see cref="CountForm.Drifting"/>.</param>
/// <param name="Bits">The encoded size of the column in bits.</param>
internal readonly record struct CountPlan(CountForm Form, int Parameter, int GapParameter, long Center, long Bits)
{
    /// <summary>The <see cref="MovingMean"/> smoothing, for <see cref="CountForm.Drifting"/>.</summary>
    public int Smoothing { get; init; }

    /// <summary>The initial moving mean.</summary>
    public MovingMean FirstMean => new((ulong)Center, Smoothing);

    /// <summary>Returns the residual for the next delta. Not used for <see cref="CountForm.Sparse"/>.</summary>
    public ulong Residual(ulong rise, ref MovingMean mean) => Form switch
    {
        CountForm.Centred => ZigZag.Encode(unchecked((long)rise - Center)),
        CountForm.Drifting => mean.ResidualOf(rise),
        _ => rise,
    };
}
