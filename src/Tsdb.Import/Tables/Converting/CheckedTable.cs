using System.Runtime.CompilerServices;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Model.Errors;

namespace Tsdb.Import.Tables.Converting;

/// <summary>A table all of whose rows have been converted, but none written. It can repeat its lines. Not thread-safe.</summary>
internal sealed class CheckedTable : IDisposable
{
    private const long MaxSpooledBytes = 256 << 20; // a larger table is converted again, rather than fill the temporary directory

    private readonly RepeatedHours? _hours;
    private int _comparedRows;
    private Spool? _lines;

    private CheckedTable(TableMapping mapping)
    {
        Mapping = mapping;
        TableRequest request = mapping.Request;
        _hours = mapping.Notation.Options.Zone is { IsFixed: false } ? new RepeatedHours(request.Import, request.ReceivedNs, request.IsInSecondHour) : null;
        _comparedRows = request.ComparedRows;
        Outcome = CreateConverter();
    }

    public TableMapping Mapping { get; }

    /// <summary>What becomes of the rows.</summary>
    public RowConverter Outcome { get; private set; }

    /// <param name="mapping">A mapping without questions.</param>
    /// <param name="createScratch">Creates a temporary file; null if the lines will not be needed.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async Task<CheckedTable> CheckAsync(TableMapping mapping, Func<Stream>? createScratch, CancellationToken cancellationToken)
    {
        var table = new CheckedTable(mapping);
        try
        {
            await table.ConvertAllAsync(createScratch, cancellationToken).ConfigureAwait(false);
            return table;
        }
        catch
        {
            table.Dispose();
            throw;
        }
    }

    /// <summary>Returns the lines. Each batch is valid until the next is taken.</summary>
    public IAsyncEnumerable<LineBatch> ReadLinesAsync(CancellationToken cancellationToken) =>
        _lines is null ? ConvertAsync(CreateConverter(), cancellationToken) : ReadSpooled(_lines.Bytes, cancellationToken).ToAsyncEnumerable();

    /// <summary>Returns the first batch of the rows that may contradict each other, wherever they are in the table.</summary>
    public ValueTask<LineBatch> ReadDifferentAsync(CancellationToken cancellationToken) =>
        ConvertAsync(CreateConverter(Outcome.Keys.DifferentKeys), cancellationToken).FirstAsync(cancellationToken);

    public void Dispose()
    {
        _lines?.Dispose();
        _lines = null;
    }

    private static IEnumerable<LineBatch> ReadSpooled(Stream spooled, CancellationToken cancellationToken)
    {
        var batch = new LineBatch();
        for (spooled.Position = 0; spooled.Position < spooled.Length;)
        {
            cancellationToken.ThrowIfCancellationRequested(); // a writer that never has to wait does not notice it
            batch.ReadFrom(spooled);
            yield return batch;
        }
    }

    private async Task ConvertAllAsync(Func<Stream>? createScratch, CancellationToken cancellationToken)
    {
        do
        {
            await ConvertAndKeepAsync(createScratch, cancellationToken).ConfigureAwait(false);
        }
        while (PrepareAnotherPass(needsLines: createScratch is not null));
    }

    // A pass may show that it has decided on too little evidence.
    private bool PrepareAnotherPass(bool needsLines)
    {
        bool hasRepeatedHours = _hours is { IsResolved: false } && _hours.Resolve();
        bool mayLoseRows = needsLines && Outcome.Keys.UncertainRows > 0 && !Mapping.Request.Overwrites;
        if (hasRepeatedHours || mayLoseRows)
        {
            _comparedRows = mayLoseRows ? int.MaxValue : _comparedRows;
            Outcome = CreateConverter();
        }

        return hasRepeatedHours || mayLoseRows;
    }

    private async Task ConvertAndKeepAsync(Func<Stream>? createScratch, CancellationToken cancellationToken)
    {
        Dispose();
        _lines = createScratch is null ? null : new Spool(createScratch);
        await foreach (LineBatch batch in ConvertAsync(Outcome, cancellationToken).ConfigureAwait(false))
        {
            if (_lines is not null && !TryKeep(batch, _lines))
            {
                Dispose();
            }
        }

        static bool TryKeep(LineBatch batch, Spool lines)
        {
            try
            {
                batch.WriteTo(lines);
                return lines.Bytes.Length <= MaxSpooledBytes;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or UnavailableException)
            {
                return false;
            }
        }
    }

    private RowConverter CreateConverter(HashSet<(ulong, long)>? only = null) =>
        new(Mapping, new RepeatedKeys(_comparedRows, Mapping.Request.Import.ReserveMemory), _hours) { Only = only };

    private async IAsyncEnumerable<LineBatch> ConvertAsync(RowConverter converter, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using PassMemory.Pass pass = Mapping.Request.Memory.Begin();
        TableSource source = await Mapping.OpenAsync(cancellationToken).ConfigureAwait(false);
        await using ConfiguredAsyncDisposable closes = source.ConfigureAwait(false);
        var batch = new LineBatch();
        await foreach (TableRow row in source.Rows.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            if (batch.IsFull)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return batch;
                batch.Clear();
            }

            if (converter.Convert(row) is { IsEmpty: false } line)
            {
                batch.Add(line, row.Line);
            }
        }

        converter.Keys.Release();
        yield return batch;
    }
}
