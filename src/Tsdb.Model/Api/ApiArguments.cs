using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb;

/// <summary>Validates the arguments of <see cref="ITsdb"/>, so that all implementations accept the same.</summary>
internal static class ApiArguments
{
    /// <summary>The members of a record type that trimming must keep.</summary>
    public const DynamicallyAccessedMemberTypes RecordMembers =
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.PublicProperties | DynamicallyAccessedMemberTypes.PublicFields;

    public static LabelSet Series(string metric, ReadOnlySpan<(string Name, string Value)> labels)
    {
        ArgumentException.ThrowIfNullOrEmpty(metric);
        foreach ((string? name, string? value) in labels)
        {
            if (name is null || value is null)
            {
                throw new ArgumentNullException(
                    nameof(labels), name is null ? "A label name is null." : $"The value of label \"{name}\" is null. An empty string omits the label.");
            }
        }

        return LabelSet.OfMetric(metric, labels);
    }

    public static string LabelName(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return name;
    }

    public static string Database(string? database) =>
        database is "" ? throw new ArgumentException("The database name is empty.", nameof(database)) : database ?? SchemaNames.DefaultDatabase;

    public static DateTimeOffset Time(DateTime time, string name) => time.Kind != DateTimeKind.Unspecified
        ? time
        : throw new ArgumentException($"The DateTime of {name} has the kind Unspecified, so it may be UTC or local. Use DateTime.SpecifyKind. "
            + "A DataTable keeps the kind only in a column with DateTimeMode = DataSetDateTime.Utc.");

    /// <summary>Returns the time of a row that has only a date.</summary>
    public static DateTimeOffset Time(DateOnly date) => new(date, TimeOnly.MinValue, TimeSpan.Zero);

    public static void CheckRange(DateTimeOffset? start, DateTimeOffset? end)
    {
        if (end < start)
        {
            throw new ArgumentException("The end must not be before the start.", nameof(end));
        }
    }

    public static void CheckWatchStep(TimeSpan step)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(step, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(step, TimeSpan.FromDays(1));
    }
}
