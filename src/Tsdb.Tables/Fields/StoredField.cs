using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Fields;

/// <summary>A field of a scan that its measurement has, with a type that can be read as the requested one.</summary>
/// <param name="Column">Its index in the scan.</param>
/// <param name="Request">How to read it.</param>
/// <param name="Entry">Its entry in the catalog.</param>
internal sealed record StoredField(int Column, ScanField Request, FieldEntry Entry)
{
    /// <summary>True to read the typed namespace: strings, or else the exact copies of wide integers.</summary>
    public bool IsTyped { get; init; } = Request.Type == FieldType.Text;

    /// <summary>True to read the <see cref="ColocatedCopies"/> of its wide integers, which are in the typed namespace.</summary>
    public bool IsColocated { get; init; }

    /// <summary>True if it may be a metric of another protocol than lines, and so have native histograms.</summary>
    public bool IsMetric { get; init; }

    /// <summary>True if lines have written it.</summary>
    public bool IsInCatalog { get; init; }

    /// <summary>Set if Booleans are read from a field that has numbers too: the periods in which they were written.</summary>
    public TimeRange[]? BooleanPeriods { get; init; }

    /// <summary>Set if the field has strings and integers: the periods in which a wide float can only stand for an integer.</summary>
    public TimeRange[]? IntegerPeriods { get; init; }

    /// <summary>The stored values that are needed. A cast changes the values that a condition is about.</summary>
    public ValueFilter? Needed { get; init; } =
        Request.Type is FieldType.Float64 or FieldType.Text || Request.IsInferred || Request.Type == Entry.NumericType ? Request.Required : null;

    /// <summary>The type that its floats stand for.</summary>
    public FieldType StoredType { get; } = Request.IsInferred || Request.Type == FieldType.Bool ? Request.Type : Entry.NumericType;

    public string FieldLabel => (IsTyped && !IsColocated) || !Entry.OwnsMetricName ? Entry.Name : "";

    public RowField RowField => new(Entry.MetricName, FieldLabel, IsTyped);

    /// <summary>Where the exact copies of its wide integers are, if it is no string.</summary>
    public RowField ExactCopies => new(Entry.MetricName, Entry.Name, IsTyped: true);

    /// <summary>The labels that tell it from the other fields of a row.</summary>
    public LabelSet Labels => LabelSet.OfMetric(Entry.MetricName, FieldLabel is "" ? [] : [(SchemaNames.FieldLabel, FieldLabel)]);
}
