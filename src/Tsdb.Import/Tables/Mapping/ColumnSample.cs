using Tsdb.Import.Tables.Sources;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>The first values of a column, and the role that they suggest.</summary>
/// <param name="key">Its header in snake case.</param>
/// <param name="header">Its header as it is written.</param>
internal sealed class ColumnSample(string key, string header)
{
    private const int ShapeCells = 50;
    private const int MaxTagBytes = 100;
    private const int ManyValues = 100;

    private TimeShape? _shape;

    public string Key => key;

    public string Header => header;

    /// <inheritdoc cref="TableRow.EnvelopeCells"/>
    public bool IsOfEnvelope { get; init; }

    /// <summary>The cells that are not empty, by the index of their row.</summary>
    public Dictionary<int, TableCell> Cells { get; } = [];

    public IEnumerable<TableCell> Values => Cells.Values.Where(cell => !CellValues.IsMissing(cell));

    /// <summary>The shape of most values. Read it once <see cref="Cells"/> is complete.</summary>
    public TimeShape Shape => _shape ??= HasSeasons
        ? TimeShape.None
        : Values.Take(ShapeCells).CountBy(cell => TimeShapes.Of(cell.ToString())).DefaultIfEmpty().MaxBy(shape => (shape.Value, shape.Key)).Key;

    /// <summary>Whether its values are pairs of years such as <c>2010/11</c>, rather than months.</summary>
    public bool HasSeasons => key != "month" && Values.Skip(1).Any() && Values.All(cell => TimeShapes.IsSeason(cell.ToString()));

    public int DistinctCount => Cells.Values.DistinctBy(cell => cell.ToString()).Count();

    public bool IsConstant => Cells.Values.FirstOrDefault() is var first && Cells.Values.All(cell => cell.Text.SequenceEqual(first.Text));

    /// <summary>Whether its stars are ratings. Among numbers, or throughout a long file, they stand for values that a display could not show.</summary>
    public bool HasRatings => Cells.Values.Any(cell => cell.Text.StartsWith("**"u8)) && !Values.Any(CellValues.IsNumber) && !ColumnNames.IsReading(key)
        && (Cells.Count < ManyValues || !IsConstant);

    public bool Repeats => 2 * DistinctCount <= Cells.Count;

    public bool FitsTag => Values.All(cell => cell.Text.Length <= MaxTagBytes && cell.Kind != CellKind.Array && LineSyntax.IsTagValue(cell.ToString()));

    // The elements of a list, such as the gateways that have received a post, come and go.
    private bool IsInArray => header.Split('.').Skip(1).SkipLast(1).Any(part => part is [>= '0' and <= '9'] or ['1', >= '0' and <= '9']);

    public string TextAt(int row) => Cells.GetValueOrDefault(row, TableCell.Empty).ToString();

    /// <summary>Returns the role of a column that is not the time. Names count before values, of which a device's post has only one.</summary>
    public ColumnRole InferRole()
    {
        TableCell[] values = [.. Values];
        int numbers = values.Count(CellValues.IsNumber);
        if (values.Any(cell => cell.Kind == CellKind.Array))
        {
            return ColumnRole.Field;
        }

        // A single value may be an error message in place of a number.
        ColumnRole text = Cells.Count > 1 ? ColumnRole.String : ColumnRole.Field;
        if (ColumnNames.IsIdentifier(key) && (numbers < values.Length || values.All(CellValues.IsDigits)))
        {
            return FitsTag && !IsInArray && (ColumnNames.NamesSource(key) || Cells.Count < 2 || DistinctCount < Math.Min(Cells.Count, ManyValues) || Repeats)
                ? ColumnRole.Tag
                : ColumnRole.String;
        }

        if (ColumnNames.IsText(key) || Shape is TimeShape.Date or TimeShape.Clock or TimeShape.DateAndTime)
        {
            return ColumnRole.String;
        }

        if (values is [{ Kind: CellKind.Integer }, ..])
        {
            return ColumnRole.Integer;
        }

        if (values.Length > 0 && values.All(CellValues.IsQuantity))
        {
            return ColumnRole.Field;
        }

        bool areCodes = values.Any(CellValues.HasLeadingZero) && values.Where(CellValues.IsNumber).All(CellValues.IsDigits);
        int readings = numbers + values.Count(cell => CellValues.IsState(cell) || CellValues.IsQuantity(cell));
        if (ColumnNames.IsReading(key) || (!areCodes && 2 * readings >= values.Length))
        {
            return ColumnRole.Field;
        }

        bool isSource = ColumnNames.NamesSource(key) && FitsTag && !IsInArray && (DistinctCount < ManyValues || Repeats);
        return isSource ? ColumnRole.Tag : text;
    }
}
