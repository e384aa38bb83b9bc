using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables.Sources;

/// <summary>A sheet of a workbook, and the name of its part in the archive.</summary>
internal sealed record SheetPart(string Name, string Path, bool IsVisible);

/// <summary>The parts of an <c>.xlsx</c> archive (ECMA-376) that all its sheets share. Not thread-safe.</summary>
/// <remarks>Elements are found by their local names, because strict and transitional workbooks have different namespaces.</remarks>
internal sealed partial class WorkbookParts
{
    public const long MaxSheetBytes = 2L << 30;

    private const int MaxSharedBytes = 64 << 20;
    private const int MaxRowBytes = 8 << 20;
    private const int HeapBytesPerSharedByte = 2;

    private readonly Dictionary<string, ZipArchiveEntry> _parts = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<ZipArchiveEntry> _verified = [];
    private readonly Action<long>? _reserveMemory;
    private readonly CancellationToken _cancellationToken;
    private double _sharedBytes;
    private double _sheetBytes;

    public WorkbookParts(ZipArchive archive, Action<long>? reserveMemory, CancellationToken cancellationToken)
    {
        (_reserveMemory, _cancellationToken) = (reserveMemory, cancellationToken);
        foreach (ZipArchiveEntry part in archive.Entries)
        {
            _parts[PathOf("", part.FullName)] = part;
        }

        string book = _parts.Keys.FirstOrDefault(IsBook) ?? throw new InvalidDataException("it has no list of sheets.");
        Dictionary<string, (string Type, string Path)> links = ReadLinks(book);
        ReadBook(book, links);
        foreach ((string type, string path) in links.Values)
        {
            if (type.EndsWith("/sharedStrings", StringComparison.Ordinal) && _parts.ContainsKey(path))
            {
                Strings.AddRange(SharedElements(path).Where(xml => xml.LocalName == "si").Select(ReadText));
            }
            else if (type.EndsWith("/styles", StringComparison.Ordinal))
            {
                ReadStyles(path);
            }
        }
    }

    public List<SheetPart> Sheets { get; } = [];

    public List<string> Strings { get; } = [];

    /// <summary>What the cells of each style show.</summary>
    public List<ShownAs> Styles { get; } = [];

    /// <summary>Whether days count from 1904 instead of 1900.</summary>
    public bool Is1904 { get; private set; }

    /// <summary>Whether the program that wrote the workbook has left its formulas to the one that opens it.</summary>
    public bool AwaitsCalculation { get; private set; }

    public static bool IsBook(string path) => $"/{path.Replace('\\', '/')}".EndsWith("/workbook.xml", StringComparison.OrdinalIgnoreCase);

    public static void Require(bool isWithinLimit, string subject, long limit)
    {
        if (!isWithinLimit)
        {
            throw new MalformedMessageException($"{subject} over {limit >> 20} MiB, which is the limit. Save it as CSV instead.");
        }
    }

    /// <summary>Returns the text of a string element, without its phonetic hints. Leaves the reader at its end.</summary>
    public static string ReadText(XmlReader xml)
    {
        var text = new StringBuilder();
        (int depth, bool isText, bool isHint) = (xml.Depth, true, false);
        for (bool hasContent = !xml.IsEmptyElement; hasContent && xml.Read() && xml.Depth > depth;)
        {
            if (xml.NodeType is XmlNodeType.Element or XmlNodeType.EndElement)
            {
                isHint = xml.Depth == depth + 1 ? xml.LocalName == "rPh" : isHint;
                isText = xml is { NodeType: XmlNodeType.Element, LocalName: "t", IsEmptyElement: false } && !isHint;
            }
            else if (isText && (xml.NodeType != XmlNodeType.Whitespace || xml.Depth > depth + 1))
            {
                text.Append(xml.Value);
            }
        }

        return Escape().Replace(text.ToString(), code => ((char)Convert.ToUInt16(code.Groups[1].Value, 16)).ToString());
    }

    /// <summary>Moves a reader to the start of each element of a sheet.</summary>
    public IEnumerable<XmlReader> ElementsOf(SheetPart sheet)
    {
        ZipArchiveEntry part = Find(sheet.Path);
        if (_verified.Add(part))
        {
            Require((_sheetBytes += part.Length) <= MaxSheetBytes, "The sheets of the workbook expand to", MaxSheetBytes);
            Verify(part, hasRows: true);
        }

        return Elements(part);
    }

    private static string PathOf(string source, string target) =>
        Uri.UnescapeDataString(new Uri(new Uri($"http://archive/{source.TrimStart('/')}"), target.Replace('\\', '/')).AbsolutePath);

    private ZipArchiveEntry Find(string path) => _parts.GetValueOrDefault(path) ?? throw new InvalidDataException($"its part {path} is missing.");

    private IEnumerable<XmlReader> Elements(ZipArchiveEntry part)
    {
        using var xml = XmlReader.Create(part.Open(), new XmlReaderSettings { CloseInput = true, IgnoreComments = true, CheckCharacters = false });
        while (xml.Read())
        {
            _cancellationToken.ThrowIfCancellationRequested();
            if (xml.NodeType == XmlNodeType.Element)
            {
                yield return xml;
            }
        }
    }

    // What these parts have is held in memory.
    private IEnumerable<XmlReader> SharedElements(string path)
    {
        ZipArchiveEntry part = Find(path);
        Require((_sharedBytes += part.Length) <= MaxSharedBytes, "The strings and styles of the workbook expand to", MaxSharedBytes);
        _reserveMemory?.Invoke(part.Length * HeapBytesPerSharedByte);
        Verify(part, hasRows: false);
        return Elements(part);
    }

    private Dictionary<string, (string Type, string Path)> ReadLinks(string book)
    {
        var links = new Dictionary<string, (string, string)>();
        foreach (XmlReader xml in SharedElements(PathOf(book, "_rels/workbook.xml.rels")))
        {
            if (xml["Id"] is { } id && xml["TargetMode"] != "External")
            {
                links[id] = (xml["Type"] ?? "", PathOf(book, xml["Target"] ?? ""));
            }
        }

        return links;
    }

    private void ReadBook(string book, Dictionary<string, (string Type, string Path)> links)
    {
        foreach (XmlReader xml in SharedElements(book))
        {
            Is1904 |= xml.LocalName == "workbookPr" && xml["date1904"] is "1" or "true";
            AwaitsCalculation |= xml.LocalName == "calcPr" && xml["fullCalcOnLoad"] is "1" or "true";
            if (xml.LocalName == "sheet" && xml["name"] is { } name)
            {
                bool isVisible = xml["state"] is null or "visible";
                while (xml.MoveToNextAttribute())
                {
                    if (xml.LocalName == "id" && links.TryGetValue(xml.Value, out (string Type, string Path) link))
                    {
                        Sheets.Add(new SheetPart(name, link.Path, isVisible));
                    }
                }
            }
        }
    }

    private void ReadStyles(string path)
    {
        var formats = new Dictionary<int, ShownAs>();
        string list = "";
        foreach (XmlReader xml in SharedElements(path))
        {
            list = xml.Depth == 1 ? xml.LocalName : list;
            int id = XmlConvert.ToInt32(xml["numFmtId"] ?? "0");
            if (list == "numFmts" && xml.LocalName == "numFmt")
            {
                formats[id] = SheetTimes.OfFormat(xml["formatCode"] ?? "");
            }
            else if (list == "cellXfs" && xml.LocalName == "xf")
            {
                Styles.Add(formats.GetValueOrDefault(id, SheetTimes.OfBuiltInFormat(id)));
            }
        }
    }

    // .NET does not verify the checksum, and a whole row is held in memory.
    private void Verify(ZipArchiveEntry part, bool hasRows)
    {
        using Stream xml = part.Open();
        (byte[] buffer, var checksum, long rowBytes) = (new byte[1 << 16], new System.IO.Hashing.Crc32(), 0L);
        for (int count; (count = xml.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)) > 0;)
        {
            _cancellationToken.ThrowIfCancellationRequested();
            ReadOnlySpan<byte> text = buffer.AsSpan(0, count);
            checksum.Append(text);
            rowBytes = !hasRows || text.IndexOf("row"u8) >= 0 ? 0 : rowBytes + count;
            Require(rowBytes <= MaxRowBytes, "A row of the workbook expands to", MaxRowBytes);
        }

        if (checksum.GetCurrentHashAsUInt32() != part.Crc32)
        {
            throw new InvalidDataException($"the checksum of {part.FullName} does not match.");
        }
    }

    [GeneratedRegex("_x([0-9A-F]{4})_")]
    private static partial Regex Escape();
}
