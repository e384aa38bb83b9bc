using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Finds the rule of each line of a request, and collects the lines that their owner must compare (docs/decisions/0163). Not thread-safe.</summary>
internal sealed class RuledLines
{
    private const int MaxTables = 1000;

    private readonly Dictionary<string, KnownTable> _tables = [];
    private readonly Dictionary<KnownTable, FormerTags> _formerTags = [];
    private readonly ArrayBufferWriter<byte> _measurement = new(); // of the last line, as written; empty if its table must be looked up again
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private LineProtocolRequest? _request;
    private DatabaseSchema _schema = DatabaseSchema.Empty;
    private RuleChoice _choice;
    private string _name = "";
    private TsdbDuplicates? _ruleOfTable;
    private KnownTable? _table;
    private EqualRows? _equal;

    /// <summary>The rows that are not appended yet.</summary>
    public RowBatch Rows { get; } = new();

    /// <summary>False if all lines of the present database overwrite, so that none needs a look at its table.</summary>
    public bool IsOn { get; private set; }

    public void Begin(LineProtocolRequest request)
    {
        (_request, _equal, _choice) = (request, request.EqualRows, request.IsDerived ? RuleChoice.Overwrite : request.Rules);
        Rows.Clear();
    }

    public void End()
    {
        (_request, _equal) = (null, null);
        _formerTags.Clear();
    }

    /// <summary>Follows the catalog, for the database of the next lines.</summary>
    public void Update(ISchemaCatalog? catalog, string database)
    {
        DatabaseSchema schema = _choice == RuleChoice.Overwrite || catalog is null ? DatabaseSchema.Empty : catalog.ReadCached(database);
        IsOn = _choice != RuleChoice.Overwrite && (_choice != default || schema.HasRules);
        if (!ReferenceEquals(schema, _schema))
        {
            _schema = schema;
            _measurement.ResetWrittenCount();
        }
    }

    /// <summary>Returns the rule of a line; null if it is plain line protocol that overwrites.</summary>
    /// <param name="prefix">Its measurement and tags.</param>
    /// <param name="note">Its note.</param>
    public RowRule? RuleOf(ReadOnlySpan<byte> prefix, LineNote note)
    {
        ReadOnlySpan<byte> measurement = prefix[..LineScanner.FindMeasurementEnd(prefix, 0)];
        if (!measurement.SequenceEqual(_measurement.WrittenSpan))
        {
            _measurement.ResetWrittenCount();
            _measurement.Write(measurement);
            _scratch.ResetWrittenCount();
            Escapes.AppendUnescaped(measurement, isMeasurement: true, _scratch);
            _name = Encoding.UTF8.GetString(_scratch.WrittenSpan);
            (_ruleOfTable, _table) = (_schema.Duplicates.GetValueOrDefault(_name)?.Rule, null);
        }

        return (note.Rule ?? _choice.In(_ruleOfTable), _choice.Source) switch
        {
            (TsdbDuplicates.Overwrite, RowSource.Lines or RowSource.MqttLines) => null,
            (TsdbDuplicates.Overwrite, _) => RowRule.Overwrite,
            (TsdbDuplicates.Reject, _) => RowRule.Reject,
            (_, RowSource.Records) => RowRule.Event,
            (_, RowSource.Mqtt or RowSource.MqttLines) when note.Ordinal is null => note.IsRedelivery ? RowRule.Redelivery : RowRule.Message,
            _ => RowRule.Keep,
        };
    }

    /// <summary>Returns null unless that line is a record whose table has a name both as a tag and as a field.</summary>
    public FormerTags? FindFormerTags(LineProtocolTarget target) =>
        _choice.Source == RowSource.Records && (_table ??= FindTable()) is { TagsAndFields: [_, ..] } own
            ? CollectionsMarshal.GetValueRefOrAddDefault(_formerTags, own, out _) ??= new FormerTags(own.Table, own.TagNames, own.TagsAndFields, target)
            : null;

    /// <summary>Adds the floats of a line, after which the caller adds its other values. Returns how many relabeling has dropped.</summary>
    public int AddFloats(LineFields fields)
    {
        int dropped = 0;
        ReadOnlySpan<int> opaque = fields.Opaque;
        for (int i = 0; i < fields.Count; i++)
        {
            if (opaque is [var next, ..] && next == i)
            {
                opaque = opaque[1..];
            }
            else if (fields.Series[i].IsStored())
            {
                Rows.Add(fields.Series[i], fields.Values[i]);
            }
            else
            {
                dropped++;
            }
        }

        return dropped;
    }

    /// <summary>Ends the row of the line that <see cref="RuleOf"/> was last asked about.</summary>
    public void EndRow(long timeNs, RowRule rule, LineNote note, long line)
    {
        int ordinal = rule == RowRule.Keep ? note.Ordinal ?? 0 : 0;
        if (rule == RowRule.Keep && _choice.Source == RowSource.Lines)
        {
            ordinal = Math.Max(ordinal, (_equal ??= new EqualRows(_request!.ReserveMemory)).Next(Rows.HashOpenRow(timeNs)));
        }

        Rows.EndRow(new RuledRow(timeNs, rule, (_table ??= FindTable()).Table, line, ordinal));
        if (Rows is { Id: null, Rows: [var first, ..] } && _request!.BatchId is { } id)
        {
            Rows.Id = BatchId.Of(id, first);
        }
    }

    private KnownTable FindTable()
    {
        (var fields, var tags) = (_schema.FieldsOf(_name), _schema.TagsOf(_name));
        if (!_tables.TryGetValue(_name, out KnownTable? known) || known.Fields != fields || known.Tags != tags)
        {
            if (_tables.Count == MaxTables)
            {
                _tables.Clear();
            }

            _tables[_name] = known = new KnownTable(RowTable.Of(_name, fields.Values), fields, tags);
        }

        return known;
    }

    // What follows from the catalog's entries of a table. They are immutable, and so compared by reference.
    private sealed class KnownTable(RowTable table, ImmutableSortedDictionary<string, FieldEntry> fields, ImmutableHashSet<TagEntry> tags)
    {
        public RowTable Table => table;

        public ImmutableSortedDictionary<string, FieldEntry> Fields => fields;

        public ImmutableHashSet<TagEntry> Tags => tags;

        public string[] TagNames => field ??= [.. tags.Select(tag => tag.Label).Distinct()];

        public string[] TagsAndFields => field ??= Array.FindAll(TagNames, fields.ContainsKey);
    }
}
