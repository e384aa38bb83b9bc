using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Model.Operations;

/// <summary>A <see cref="TsdbFilter"/> as InfluxQL.</summary>
internal sealed class RecordSelection
{
    private readonly List<string> _conditions = [];

    /// <exception cref="ArgumentException">The type cannot be mapped, or the filter does not fit it.</exception>
    public RecordSelection([DynamicallyAccessedMembers(ApiArguments.RecordMembers)] Type type, TsdbFilter filter)
    {
        ArgumentNullException.ThrowIfNull(filter);
        ApiArguments.CheckRange(filter.Start, filter.End);
        string measurement = filter.Measurement ?? RecordType.MeasurementOf(type);
        if (!LineSyntax.IsMeasurement(measurement))
        {
            throw new ArgumentException($"\"{measurement}\" is not a valid measurement.", nameof(filter));
        }

        RecordProperty[] tags = [.. RecordType.PropertiesOf(type).Where(property => property.IsTag)];
        foreach ((string name, object? value) in filter.Tags)
        {
            RecordProperty tag = tags.FirstOrDefault(tag => tag.Name == name) ?? tags.FirstOrDefault(tag => tag.Column == name) ?? throw new ArgumentException(
                $"{type.Name} has no tag \"{name}\". Its properties with [TsdbTag]: {string.Join(", ", tags.Select(tag => tag.Name).DefaultIfEmpty("none"))}.",
                nameof(filter));
            AddTag(tag, value);
        }

        // A record that is read with the time of the end may be stored at any nanosecond of that tick.
        var range = TimeRange.Between(filter.Start ?? DateTimeOffset.MinValue, filter.End ?? DateTimeOffset.MaxValue);
        long endNs = Timestamps.AddSaturating(range.MaxTimeNs, TimeSpan.NanosecondsPerTick - 1);
        if (range.MinTimeNs > Timestamps.EarliestNs)
        {
            Add("time >=", Math.Min(range.MinTimeNs, Timestamps.LatestNs));
        }

        if (endNs < Timestamps.LatestNs)
        {
            Add("time <=", Math.Max(endNs, Timestamps.EarliestNs));
        }

        string clauses = $"FROM {LineSyntax.Quote(measurement)}{(_conditions is [] ? "" : " WHERE ")}{string.Join(" AND ", _conditions)}";
        Delete = $"DELETE {clauses}";

        // The wildcard has no column for a tag that was empty in every record.
        IEnumerable<string> required = tags.Where(tag => tag.Type == typeof(string) && !tag.IsNullable).Select(ColumnOf);
        Select = $"SELECT {string.Join(", ", required.Prepend("*"))} {clauses}";
    }

    public string Select { get; }

    public string Delete { get; }

    public Dictionary<string, object> Parameters { get; } = [];

    private static string ColumnOf(RecordProperty tag) => $"{LineSyntax.Quote(tag.Column)}::tag";

    private void AddTag(RecordProperty tag, object? value)
    {
        string column = LineSyntax.Quote(tag.Column); // with ::tag, older rows that have it as a field would count as lacking it
        if (value is Regex)
        {
            Add($"{column} =~", value);
        }
        else if (!tag.Type.IsInstanceOfType(value) && ParameterValues.ItemsOf(value) is { } items)
        {
            Add($"{column} IN", items.Select(item => StoredValues.Tag(item, tag.Name, tag)).ToArray());
        }
        else
        {
            Add($"{column} =", StoredValues.Tag(value, tag.Name, tag));
        }
    }

    private void Add(string comparison, object value)
    {
        string name = $"p{Parameters.Count}";
        Parameters.Add(name, value);
        _conditions.Add($"{comparison} ${name}");
    }
}
