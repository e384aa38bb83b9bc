using System.IO.Compression;

namespace Tsdb.Testing.Files;

/// <summary>Writes <c>.xlsx</c> files with the parts that ECMA-376 requires.</summary>
public static class Workbooks
{
    private const string Main = "xmlns='http://schemas.openxmlformats.org/spreadsheetml/2006/main'";
    private const string Relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    private const string Formats = "<numFmts><numFmt numFmtId='164' formatCode='[$-409]dd/mm/yyyy;@'/><numFmt numFmtId='165' formatCode='[h]:mm'/>"
        + "<numFmt numFmtId='166' formatCode='[Red]0.0 \"kWh\"'/></numFmts>";

    private static readonly int[] FormatIds = [0, 22, 20, 164, 165, 166];

    /// <summary>Returns a cell with a string.</summary>
    public static string Text(string text) => $"<c t='inlineStr'><is><t>{text}</t></is></c>";

    /// <summary>Returns a cell with a number.</summary>
    public static string Number(double number) => FormattableString.Invariant($"<c><v>{number}</v></c>");

    /// <summary>Returns a cell with a number of days that is shown as a date and time.</summary>
    public static string Time(DateTime time) => FormattableString.Invariant($"<c s='1'><v>{time.ToOADate()}</v></c>");

    /// <summary>Returns a cell of a type, whose style shows a date and time (1), a time of day (2), a date (3), a duration (4) or kilowatt hours (5).</summary>
    public static string Styled(int style, string value, string type = "n") => $"<c s='{style}' t='{type}'><v>{value}</v></c>";

    /// <summary>Returns a workbook whose sheets are named S1, S2 and so on. A row is the XML of its cells, and a last one such as A2:A3 merges cells.</summary>
    public static byte[] Of(params IEnumerable<string>[] sheets) => WithStrings([], sheets);

    /// <summary>Like <see cref="Of"/>, with shared strings.</summary>
    public static byte[] WithStrings(IEnumerable<string> strings, params IEnumerable<string>[] sheets) => Write("", strings, sheets);

    /// <summary>Like <see cref="Of"/>, with the XML of settings such as the date system.</summary>
    public static byte[] WithSettings(string settings, params IEnumerable<string>[] sheets) => Write(settings, [], sheets);

    private static byte[] Write(string settings, IEnumerable<string> strings, IEnumerable<string>[] sheets)
    {
        using var file = new MemoryStream();
        using (var archive = new ZipArchive(file, ZipArchiveMode.Create, leaveOpen: true))
        {
            int[] numbers = [.. Enumerable.Range(1, sheets.Length)];
            Add("workbook.xml", $"<workbook {Main} xmlns:r='{Relations}'>{settings}<sheets>", numbers.Select(Sheet), "</sheets></workbook>");
            Add(
                "_rels/workbook.xml.rels",
                "<Relationships xmlns='http://schemas.openxmlformats.org/package/2006/relationships'>",
                [Relation("styles", "styles"), Relation("sharedStrings", "sharedStrings"), .. numbers.Select(i => Relation("worksheet", $"worksheets/{i}"))],
                "</Relationships>");
            Add("styles.xml", $"<styleSheet {Main}>{Formats}<cellXfs>", FormatIds.Select(id => $"<xf numFmtId='{id}'/>"), "</cellXfs></styleSheet>");
            Add("sharedStrings.xml", $"<sst {Main}>", strings.Select(text => $"<si><t>{text}</t></si>"), "</sst>");
            foreach (int i in numbers)
            {
                IEnumerable<string> rows = sheets[i - 1].Where(row => row.StartsWith('<')).Select(row => $"<row>{row}</row>");
                string merged = sheets[i - 1].Last() is ['A', ..] range ? $"<mergeCells><mergeCell ref='{range}'/></mergeCells>" : "";
                Add($"worksheets/{i}.xml", $"<worksheet {Main}><sheetData>", rows, $"</sheetData>{merged}</worksheet>");
            }

            void Add(string name, string start, IEnumerable<string> items, string end)
            {
                using var part = new StreamWriter(archive.CreateEntry($"xl/{name}", CompressionLevel.Fastest).Open());
                foreach (string xml in items.Prepend(start).Append(end))
                {
                    part.Write(xml);
                }
            }
        }

        return file.ToArray();

        static string Sheet(int number) => $"<sheet name='S{number}' sheetId='{number}' r:id='worksheets/{number}'/>";

        static string Relation(string type, string part) => $"<Relationship Id='{part}' Type='{Relations}/{type}' Target='{part}.xml'/>";
    }
}
