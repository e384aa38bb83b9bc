using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Operators;

/// <summary>A plan node whose result is a scalar: one number per step. Not thread-safe.</summary>
internal abstract class ScalarOperator : IDisposable
{
    /// <summary>Creates an operator over a grid.</summary>
    protected ScalarOperator(StepGrid grid) => Grid = grid;

    /// <summary>The steps.</summary>
    public StepGrid Grid { get; }

    /// <summary>Computes the number of every step. Called once.</summary>
    /// <param name="destination">One element per step of <see cref="Grid"/>.</param>
    public abstract void Evaluate(Span<double> destination);

    /// <summary>Releases cursors and rented columns.</summary>
    public abstract void Dispose();
}
