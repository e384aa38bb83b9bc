using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Messages;

/// <summary>Remembers how the rows of messages map to one table, by their member names, and saves the roles of new columns. Not thread-safe.</summary>
/// <param name="table">The table.</param>
/// <param name="request">The options, and what the table has stored.</param>
internal sealed class MessageTable(IStoredTable table, TableRequest request)
{
    private const int MaxRememberedCells = 20_000;

    private readonly Dictionary<string, MessageShape> _shapes = [];
    private int _rememberedCells;

    /// <summary>A table that has the elements of an array as columns keeps them so.</summary>
    public SourceOptions Source => field ??= request.Source with
    {
        MayListSources = path => !Array.Exists(request.Stored.Mapping.Columns, column => column.Source.StartsWith($"{path}.0.", StringComparison.Ordinal)),
    };

    /// <summary>Returns the shape of a row, or else why it has none.</summary>
    public async ValueTask<(MessageShape? Shape, string? Fault)> ShapeOfAsync(TableRow row, CancellationToken cancellationToken)
    {
        string key = string.Join('\0', row.Names);
        if (_shapes.TryGetValue(key, out MessageShape? shape) && shape.Fits(row))
        {
            return (shape, null);
        }

        for (bool isSaved = false; !isSaved;)
        {
            string? json;
            try
            {
                shape = new MessageShape(row, request);
                SavedMapping before = request.Stored.Mapping;
                json = shape.Learned.Columns.Except(before.Columns).Any() ? before.With(shape.Learned, before)!.ToJson() : null;
            }
            catch (MalformedMessageException invalid)
            {
                return (null, invalid.Message.TrimEnd('.'));
            }

            isSaved = json is null || await table.TrySaveMappingAsync(request.Stored.MappingJson, json, cancellationToken).ConfigureAwait(false);
            request = json is null ? request : request with { Stored = await table.ReadColumnsAsync(cancellationToken).ConfigureAwait(false) };
        }

        if ((_rememberedCells += row.Cells.Length) > MaxRememberedCells)
        {
            _shapes.Clear();
            _rememberedCells = row.Cells.Length;
        }

        return (_shapes[key] = shape!, null);
    }
}
