using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Sql.Expressions;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Measurements;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Scans;

/// <summary>The series and times of a table that a query reads.</summary>
internal sealed record TableSelection(StoredTable Table, TimeRange Range)
{
    private const int MinWideFields = 16;

    /// <summary>The conditions that the index applies, by the names of tags.</summary>
    public IReadOnlyList<LabelMatcher> Matchers { get; init; } = [];

    /// <summary>The other conditions on tags, which are tested once for each series.</summary>
    public Expr? TagCondition { get; init; }

    /// <summary>Returns the <see cref="Matchers"/> by the names of the labels in one part of the table.</summary>
    public LabelMatcher[] MatchersIn(Measurement part) => [.. Matchers.Select(matcher => matcher.WithName(part.LabelOf(matcher.Name)))];

    /// <summary>Returns the parts of the table, and warns of what a read of some columns leaves out.</summary>
    public MeasurementTable[] Open(IEnumerable<ColumnRef> columns, BatchMemory memory, StatementContext context)
    {
        AddNotes([.. columns], context.Notes);
        var policies = new PolicyReader(context);
        foreach (Measurement part in Range.IsEmpty ? [] : Table.Parts)
        {
            policies.WarnOfUnassigned(part.Scope, Range, FindIn);
            policies.AdviseOfUndeclared(part.Scope, Range, FindIn);
            new SchemaReader(context).NoteOtherDatabaseLabels(part, Range);
        }

        return OpenParts(memory, context);

        IEnumerable<Measurement> FindIn(Scope scope) => new SchemaReader(context).Find(scope, Table.Name, [SchemaNames.ValueField]);
    }

    /// <summary>Like <see cref="Open"/>, without the warnings.</summary>
    public MeasurementTable[] OpenParts(BatchMemory memory, StatementContext context)
    {
        if (Range.IsEmpty)
        {
            return [];
        }

        Predicate<SourceSeries>? includes = null;
        if (TagCondition is not null)
        {
            RowTest test = SeriesColumns.Compile(TagCondition, [], context).CreateTest(memory);
            var oneRow = new Batch(new long[1], []);
            includes = series => test(series, oneRow).Bits[0] != 0;
        }

        return Array.ConvertAll(Table.Parts, part => new MeasurementTable(part, MatchersIn(part), Range, memory, context) { Includes = includes });
    }

    /// <summary>Returns a selection of the same rows, which fewer fields of a wide table show to exist.</summary>
    /// <param name="opened">The parts of the table.</param>
    /// <param name="hasManySeries">True if the search is likely to pay for a narrow table too.</param>
    public TableSelection Narrow(MeasurementTable[] opened, bool hasManySeries = false) =>
        opened is [var only] && Table.Fields.Length >= (hasManySeries ? 2 : MinWideFields)
            ? this with { Table = Table with { Fields = only.CoverOf(Table.Fields) } }
            : this;

    /// <summary>Looks for NaN and native histograms now, which a scan notes only when it meets them. Line protocol can write neither.</summary>
    public void FindOmissions(StatementContext context)
    {
        if (Table.Parts.All(part => !part.Scope.Schema.FieldsOf(part.Name).IsEmpty))
        {
            return;
        }

        using var memory = new BatchMemory(context.Budget);
        var request = new ScanRequest(Range) { IsByColumn = true, Shortcut = (_, _, in _, plainType) => plainType != FieldType.None };
        foreach (MeasurementTable table in Open([], memory, context))
        {
            _ = table.Scan(new ScanColumns(Table.Fields, Table.Fields.Length)).Read(request).Count();
        }
    }

    private void AddNotes(ColumnRef[] columns, ReadingNotes notes)
    {
        foreach (string hint in columns.SelectMany(column => Table.Hints[column.Name]))
        {
            notes.Advise(hint);
        }

        foreach (string field in columns.Select(column => column.Name).Intersect(Table.EmptyFields.Select(field => field.Name)))
        {
            notes.Advise($"the field {field} of {Table.Name} has no values in this retention policy");
        }

        if (Table.Omission is { } omission)
        {
            notes.NoteOmitted(omission);
        }
    }
}
