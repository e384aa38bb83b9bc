using System.IO.Compression;
using System.Text;
using System.Xml;
using ExcelDataReader;
using ExcelDataReader.Exceptions;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Tables.Sources;

/// <summary>Converts a sheet of an <c>.xlsx</c> file to CSV, whose rules then find the header and the rows (docs/decisions/0130).</summary>
internal static class Workbook
{
    private const long MaxSheetBytes = 2L << 30;
    private const int MaxSharedBytes = 64 << 20; // the library holds the shared strings and styles in memory
    private const int MaxRowBytes = 8 << 20;
    private const int HeapBytesPerSharedByte = 2;
    private const int PreviewBytes = 4 << 20;

    /// <summary>Returns true for a ZIP archive with a workbook. Leaves the stream at its start.</summary>
    public static bool IsWorkbook(Stream file)
    {
        Span<byte> magic = stackalloc byte[4];
        file.Position = 0;
        try
        {
            bool isArchive = file.ReadAtLeast(magic, magic.Length, throwOnEndOfStream: false) == magic.Length && magic.SequenceEqual("PK\u0003\u0004"u8);
            using ZipArchive? archive = isArchive ? new ZipArchive(file, ZipArchiveMode.Read, leaveOpen: true) : null;
            return archive?.Entries.Any(part => part.Name.Equals("workbook.xml", StringComparison.OrdinalIgnoreCase)) == true;
        }
        catch (InvalidDataException)
        {
            throw new MalformedMessageException("The file is a truncated or damaged workbook or ZIP archive.");
        }
        finally
        {
            file.Position = 0;
        }
    }

    /// <exception cref="MalformedMessageException">It is damaged, too large, or lacks the sheet.</exception>
    /// <exception cref="TableQuestionException">It has several sheets, and none is named.</exception>
    public static Spool ToCsv(Stream file, SourceOptions options, Func<Stream> createScratch, CancellationToken cancellationToken)
    {
        var csv = new Spool(createScratch);
        try
        {
            CheckParts(file, options.Import, cancellationToken);
            Encoding.RegisterProvider(CodePagesEncodingProvider.Instance); // the library looks up Windows-1252, also where it needs none
            file.Position = 0;
            using IExcelDataReader sheet = ExcelReaderFactory.CreateOpenXmlReader(file, new ExcelReaderConfiguration { LeaveOpen = true });
            MoveToSheet(sheet, options.Sheet);
            var text = new StringBuilder();
            var cells = new SheetCells(sheet);
            for (long bytes = 0; !(options.IsPreview && bytes > PreviewBytes) && sheet.Read(); bytes += text.Length)
            {
                cancellationToken.ThrowIfCancellationRequested();
                text.Clear().AppendJoin(',', cells.OfRow()).Append('\n');
                csv.Write(Encoding.UTF8.GetBytes(text.ToString()));

                // A few bytes can repeat a long shared string, or stand for a million empty cells.
                Require(bytes <= MaxSheetBytes, $"The sheet has over {MaxSheetBytes >> 20} MiB of text");
            }

            return csv;
        }
        catch (Exception error)
        {
            csv.Dispose();
            if (error is InvalidDataException or XmlException or ExcelReaderException or FormatException or ArgumentException or OverflowException)
            {
                throw new MalformedMessageException($"The workbook is damaged, so none of it was imported: {error.Message}");
            }

            throw;
        }
    }

    private static void Require(bool isWithinLimit, string excess)
    {
        if (!isWithinLimit)
        {
            throw new MalformedMessageException($"{excess}, which is the limit. Save it as CSV instead.");
        }
    }

    private static void CheckParts(Stream file, ImportRequest request, CancellationToken cancellationToken)
    {
        using var archive = new ZipArchive(file, ZipArchiveMode.Read, leaveOpen: true);
        ZipArchiveEntry[] sheets = [.. archive.Entries.Where(part => part.FullName.Contains("worksheets", StringComparison.OrdinalIgnoreCase))];
        ZipArchiveEntry[] shared = [.. archive.Entries.Where(IsShared)];
        double sharedBytes = shared.Sum(part => (double)part.Length);
        Require(sheets.Sum(part => (double)part.Length) <= MaxSheetBytes, $"The sheets of the workbook expand to over {MaxSheetBytes >> 20} MiB");
        Require(sharedBytes <= MaxSharedBytes, $"The strings and styles of the workbook expand to over {MaxSharedBytes >> 20} MiB");
        request.ReserveMemory?.Invoke((long)sharedBytes * HeapBytesPerSharedByte);
        bool hasStrings = Array.Exists(shared, part => part.FullName.Replace('\\', '/').EndsWith("xl/sharedStrings.xml", StringComparison.OrdinalIgnoreCase));
        foreach (ZipArchiveEntry part in sheets.Union(shared))
        {
            Verify(part, hasRows: !IsShared(part), hasStrings, cancellationToken);
        }

        static bool IsShared(ZipArchiveEntry part) =>
            Array.Exists(["sharedStrings.", "styles.", "workbook."], name => part.Name.StartsWith(name, StringComparison.OrdinalIgnoreCase));
    }

    // Neither the library nor .NET verifies the checksum. The library holds a whole row in memory, and reads a missing shared string as empty.
    private static void Verify(ZipArchiveEntry part, bool hasRows, bool hasStrings, CancellationToken cancellationToken)
    {
        using Stream xml = part.Open();
        (byte[] buffer, var checksum, long rowBytes) = (new byte[1 << 16], new System.IO.Hashing.Crc32(), 0L);
        for (int count; (count = xml.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)) > 0;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ReadOnlySpan<byte> text = buffer.AsSpan(0, count);
            checksum.Append(text);
            if (hasRows && !hasStrings && (text.IndexOf(" t=\"s\"><v>"u8) >= 0 || text.IndexOf(" t='s'><v>"u8) >= 0))
            {
                throw new InvalidDataException("its shared strings are missing.");
            }

            rowBytes = !hasRows || text.IndexOf("row"u8) >= 0 ? 0 : rowBytes + count;
            Require(rowBytes <= MaxRowBytes, $"A row of the workbook expands to over {MaxRowBytes >> 20} MiB");
        }

        if (checksum.GetCurrentHashAsUInt32() != part.Crc32)
        {
            throw new InvalidDataException($"the checksum of {part.FullName} does not match.");
        }
    }

    private static void MoveToSheet(IExcelDataReader reader, string? stated)
    {
        List<(string Name, bool IsTable)> sheets = [];
        do
        {
            sheets.Add((reader.Name, reader is { RowCount: > 1, FieldCount: > 1, VisibleState: "visible" }));
        }
        while (sheets[^1].Name != stated && reader.ResultsCount > sheets.Count && reader.NextResult());

        string[] tables = [.. sheets.Where(sheet => sheet.IsTable).Select(sheet => sheet.Name)];
        if (stated is null && tables.Length > 1)
        {
            throw new TableQuestionException(new(SourceOptions.SheetParameter, "The workbook has several sheets.", tables));
        }

        string wanted = stated ?? tables.FirstOrDefault(sheets[0].Name);
        if (!sheets.Exists(sheet => sheet.Name == wanted))
        {
            throw new MalformedMessageException($"The workbook has no sheet \"{wanted}\", only {string.Join(", ", sheets.Select(sheet => sheet.Name))}.");
        }

        if (reader.Name != wanted)
        {
            reader.Reset();
            sheets.TakeWhile(sheet => sheet.Name != wanted).ToList().ForEach(_ => reader.NextResult());
        }
    }
}
