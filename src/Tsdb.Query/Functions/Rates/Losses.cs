using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The sum of a counter's values before each reset.</summary>
internal struct Losses
{
    /// <summary>The compensated sum.</summary>
    public CompensatedSum Sum;

    /// <summary>The sum of magnitudes.</summary>
    public double Size;

    /// <summary>Adds one loss.</summary>
    public void Add(double value)
    {
        Sum.Add(value);
        Size += Math.Abs(value);
    }

    /// <summary>Adds other losses.</summary>
    public void Add(in Losses other)
    {
        Sum.Add(other.Sum.Sum);
        Sum.Compensation += other.Sum.Compensation;
        Size += other.Size;
    }

    /// <summary>Subtracts a subset of these losses.</summary>
    public void Subtract(in Losses other)
    {
        Sum.Add(-other.Sum.Sum);
        Sum.Compensation -= other.Sum.Compensation;
        Size -= other.Size;
    }

    /// <summary>Adds the losses to a sum. Returns false if cancellation loses significant digits.</summary>
    public readonly bool TryAddTo(double sum, out double total)
    {
        total = sum + Sum.Sum + Sum.Compensation;
        return Math.Abs(total) > (Math.Abs(sum) + Size) * CounterResets.SmallestPart;
    }
}
