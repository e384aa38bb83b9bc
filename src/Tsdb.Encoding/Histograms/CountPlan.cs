using Tsdb.Encoding.Bits;

namespace Tsdb.Encoding.Histograms;

/// <summary>How a <see cref="CountColumn"/> is to be written.</summary>
/// <param name="Form">The form.</param>
/// <param name="Parameter">The parameter of the Rice code of rises.</param>
/// <param name="GapParameter">That of gaps, for <see cref="CountForm.Sparse"/>.</param>
/// <param name="Centre">The mean rise, for <see cref="CountForm.Centred"/>; where the mean begins, for <see cref="CountForm.Drifting"/>.</param>
/// <param name="Bits">How many bits the column takes.</param>
internal readonly record struct CountPlan(CountForm Form, int Parameter, int GapParameter, long Centre, long Bits)
{
    /// <summary>That of the <see cref="MovingMean"/>, for <see cref="CountForm.Drifting"/>.</summary>
    public int Smoothing { get; init; }

    /// <summary>The mean before the first rise.</summary>
    public MovingMean FirstMean => new((ulong)Centre, Smoothing);

    /// <summary>What is written for the next rise, but for <see cref="CountForm.Sparse"/>.</summary>
    public ulong Residual(ulong rise, ref MovingMean mean) => Form switch
    {
        CountForm.Centred => ZigZag.Encode(unchecked((long)rise - Centre)),
        CountForm.Drifting => mean.ResidualOf(rise),
        _ => rise,
    };
}
