namespace Tsdb.Model.Duplicates;

/// <summary>What the owners of a request's rows have decided. Not thread-safe.</summary>
internal sealed class RowOutcome
{
    private const int MaxRefusals = 100;

    public long RefusedRows { get; set; }

    /// <summary>The numbers in the refused rows.</summary>
    public long RefusedFloats { get; set; }

    /// <summary>The strings and histograms in the refused rows.</summary>
    public long RefusedOthers { get; set; }

    /// <summary>The rows that got a later nanosecond.</summary>
    public long MovedRows { get; set; }

    /// <summary>The stored values that were compared, and that rows have another value for.</summary>
    public long DifferentValues { get; set; }

    /// <summary>The first refused rows.</summary>
    public List<RowRefusal> Refusals { get; } = [];

    public bool ListsMore => Refusals.Count < MaxRefusals;

    public void Add(RowOutcome other)
    {
        RefusedRows += other.RefusedRows;
        RefusedFloats += other.RefusedFloats;
        RefusedOthers += other.RefusedOthers;
        MovedRows += other.MovedRows;
        DifferentValues += other.DifferentValues;
        Refusals.AddRange(other.Refusals);
        Refusals.Sort((left, right) => left.Line.CompareTo(right.Line));
        Refusals.RemoveRange(Math.Min(Refusals.Count, MaxRefusals), Math.Max(0, Refusals.Count - MaxRefusals));
    }
}

/// <summary>A row that would have changed another.</summary>
/// <param name="Line">Its line in the request; 0 if that is unknown.</param>
/// <param name="Key">Its table, tags and time.</param>
/// <param name="Field">The first field that differs. The stored value is not told, since the writer may have no right to read.</param>
internal sealed record RowRefusal(long Line, string Key, string Field)
{
    /// <summary>Part of a sentence.</summary>
    public string Cause => $"another row with these tags and this time has a different {Field}";

    /// <summary>Returns the cause and the remedies.</summary>
    public string Explain(RowSource source) => $"{Cause}; add a tag that tells them apart, or "
        + (source == RowSource.Records
            ? "give its type [TsdbDuplicates(TsdbDuplicates.Keep)] to store both, or Overwrite to replace it (the option Duplicates does the same)"
            : "use duplicates=keep to store both, or duplicates=overwrite to replace it");
}
