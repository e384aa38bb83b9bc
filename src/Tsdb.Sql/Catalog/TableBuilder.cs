using Tsdb.Model.Schema;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Catalog;

/// <summary>Gives each name of a measurement one column of one type, beside which its other values can be read. Single use.</summary>
internal sealed class TableBuilder
{
    public const string Time = "time";

    private const string RenamedPrefix = "exported_"; // as for a tag db

    private readonly List<SqlColumn> _columns = [];
    private readonly List<ScanField> _empty = [];
    private readonly List<ScanField> _fields = [];
    private readonly List<ScanField> _hidden = [];
    private readonly List<ScanField> _wide = [];
    private readonly List<FieldTyping> _mixed = [];
    private readonly List<(string Field, string Hint)> _hints = [];

    /// <summary>Returns a table in which some of its mixed fields have other <see cref="FieldTyping.Selected"/> types.</summary>
    public static StoredTable Retype(StoredTable table, FieldTyping[] changed)
    {
        var builder = new TableBuilder();
        Array.ForEach(changed, builder.AddField);
        HashSet<string> names = [.. changed.Select(field => field.Name)];
        ScanField[] fields = [.. table.Fields.Where(field => !names.Contains(field.Name)), .. builder._fields, .. builder._hidden];
        IEnumerable<(string Field, string Hint)> hints =
            table.Hints.Where(own => !names.Contains(own.Key)).SelectMany(own => own, (own, hint) => (own.Key, hint)).Concat(builder._hints);
        IEnumerable<ScanField> wide = table.WideIntegers.Where(own => !names.Contains(own.Key)).SelectMany(own => own).Concat(builder._wide);
        SqlColumn[] columns = Array.ConvertAll(table.Columns, Retyped);
        return new StoredTable(table.Name, table.Parts, fields, columns, hints.ToLookup(own => own.Field, own => own.Hint))
        {
            RenamedTime = table.RenamedTime,
            TagsWithFields = table.TagsWithFields,
            WideIntegers = wide.ToLookup(field => field.Name),
            EmptyFields = table.EmptyFields,
            MixedFields = [.. table.MixedFields.Where(field => !names.Contains(field.Name)), .. changed],
            Omission = table.Omission,
        };

        SqlColumn Retyped(SqlColumn column)
        {
            string stored = column.Name == table.RenamedTime ? Time : column.Name;
            return column.Role == ColumnRole.Field && builder._columns.Find(own => own.Name == stored) is { } own ? column with { Type = own.Type } : column;
        }
    }

    public void AddField(FieldTyping field)
    {
        (string name, FieldEntry[] entries, FieldType[] held) = (field.Name, field.Entries, field.Held);
        FieldType ofTable = (held is [] ? entries.SelectMany(entry => entry.Types) : held).Aggregate(FieldType.None, FieldTypes.Combine);
        FieldType ofRows = field.Selected.Aggregate(FieldType.None, FieldTypes.Combine);

        // Numbers keep the table's type. Otherwise v / 2 would be truncated in an hour that has only integers.
        FieldType type = ofRows is FieldType.Text or FieldType.Bool ? ofRows : ofTable;
        _columns.Add(new SqlColumn(name, SqlType.Of(type), ColumnRole.Field));
        _fields.Add(As(type));
        _mixed.AddRange(held.Distinct().Any(other => other != ofTable && !other.IsNumber) ? [field] : []);

        // A cast means the same whichever rows are selected: v::double reads only numbers, also where there are none.
        _hidden.AddRange(type == FieldType.Text && ofTable.IsNumber ? [As(ofTable)] : []);
        foreach (FieldType other in held.Distinct().Where(other => other != type && !other.IsNumber))
        {
            bool isConverted = other == FieldType.Bool && type.IsNumber && entries.All(entry => entry.NumericType != FieldType.Bool);
            _hidden.AddRange(isConverted ? [] : [As(other)]);
            if (isConverted && field.Selected.Contains(other))
            {
                _hints.Add((name, $"the field {name} has numbers and Booleans, which are 1 and 0 unless it is used as a condition"));
            }
        }

        IEnumerable<FieldType> rounded = entries.SelectMany(entry => entry.Types).Where(other => other.IsInteger && type == FieldType.Float64);
        _wide.AddRange(rounded.Distinct().Select(integer => new ScanField(name, integer) { IsWideOnly = true }));

        // Wide integers would keep their type among inferred floats.
        ScanField As(FieldType read) => new(name, read) { IsInferred = read != FieldType.Float64, IsStrict = true };
    }

    /// <summary>Adds a field that has no series in the table's retention policy.</summary>
    public void AddEmptyField(FieldEntry[] entries) =>
        _empty.Add(new ScanField(entries[0].Name, entries.SelectMany(entry => entry.Types).Aggregate(FieldType.None, FieldTypes.Combine)));

    public StoredTable Build(string name, Measurement[] parts, IReadOnlySet<string> tags)
    {
        SqlColumn[] stored = [.. _columns.Concat(tags.Select(tag => new SqlColumn(tag, SqlType.Text, ColumnRole.Tag))).DistinctBy(column => column.Name)];
        HashSet<string> names = [.. stored.Select(column => column.Name), Time];
        string? renamed = stored.Any(column => column.Name == Time) ? Time : null;
        while (renamed is not null && !names.Add(renamed))
        {
            renamed = RenamedPrefix + renamed;
        }

        IEnumerable<SqlColumn> columns = stored.Select(column => column.Name == Time ? column with { Name = renamed! } : column)
            .Append(new SqlColumn(Time, SqlType.Timestamp, ColumnRole.Time));
        ScanField[] fields = [.. _fields.OrderBy(field => field.Type), .. _hidden]; // numbers show most cheaply that a row exists
        ILookup<string, string> hints = _hints.ToLookup(own => own.Field, own => own.Hint);
        return new StoredTable(name, parts, fields, [.. columns.OrderBy(column => column.Name, Utf8Order.Instance)], hints)
        {
            RenamedTime = renamed,
            TagsWithFields = _columns.Select(column => column.Name).Intersect(tags).ToHashSet(),
            MixedFields = [.. _mixed],
            WideIntegers = _wide.ToLookup(field => field.Name),
            EmptyFields = [.. _empty.Where(field => !names.Contains(field.Name))],
        };
    }
}
