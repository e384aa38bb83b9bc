namespace Tsdb.Growth;

/// <summary>The costs of a step at both sizes, and the verdict.</summary>
internal sealed record Row(string Name, Cost Usual, Cost Tenfold)
{
    public const int MaxGrowth = 15;

    private const double NegligibleMilliseconds = 100;
    private const double MinMebibytes = 16; // the garbage collector takes memory in steps, so a smaller rise says nothing

    public bool Holds => Error is null && !IsOver;

    public bool IsOver => Error is null && Growth > MaxGrowth;

    public string? Error => Usual.Error ?? Tenfold.Error;

    private double Growth => Tenfold.Milliseconds < NegligibleMilliseconds ? MemoryGrowth : Math.Max(CpuGrowth, MemoryGrowth);

    private double CpuGrowth => Tenfold.Milliseconds / Usual.Milliseconds;

    private double MemoryGrowth => Math.Max(Tenfold.Mebibytes, MinMebibytes) / Math.Max(Usual.Mebibytes, MinMebibytes);

    /// <summary>Returns the one of two runs that counts: a failed one, or else that with the lower growth.</summary>
    public static Row Combine(Row first, Row second) => ((Row[])[first, second]).MinBy(row => row.Error is null ? row.Growth : 0)!;

    public override string ToString() => Error is not null
        ? $"{"FAILED",50} {Name}: {Error}"
        : $"{Usual.Milliseconds,8:F0} {Tenfold.Milliseconds,8:F0} {CpuGrowth,6:F1} {Usual.Mebibytes,5:F0} {Tenfold.Mebibytes,7:F0} {MemoryGrowth,6:F1} "
            + $"{(Holds ? "" : "OVER"),4} {Name}";
}
