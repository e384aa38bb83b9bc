using System.IO.Compression;
using System.Text;
using System.Xml;
using Tsdb.Import.Lines;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Converts a sheet of an <c>.xlsx</c> file to CSV, whose rules then find the header and the rows (docs/decisions/0130).</summary>
internal static class Workbook
{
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
            return archive?.Entries.Any(part => WorkbookParts.IsBook(part.FullName)) == true;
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
        long bytes = 0;
        try
        {
            using var archive = new ZipArchive(file, ZipArchiveMode.Read, leaveOpen: true);
            var book = new WorkbookParts(archive, options.Import.ReserveMemory, cancellationToken);
            foreach (string line in FindSheet(book, options).Lines().TakeWhile(_ => !options.IsPreview || bytes <= PreviewBytes))
            {
                cancellationToken.ThrowIfCancellationRequested();
                csv.Write(Encoding.UTF8.GetBytes(line));

                // A few bytes can repeat a long shared string, or stand for a million empty cells.
                WorkbookParts.Require((bytes += line.Length) <= WorkbookParts.MaxSheetBytes, "The text of the sheet is", WorkbookParts.MaxSheetBytes);
            }

            return csv;
        }
        catch (Exception error)
        {
            csv.Dispose();
            if (error is InvalidDataException or XmlException or FormatException or ArgumentException or OverflowException)
            {
                throw new MalformedMessageException($"The workbook is damaged, so none of it was imported: {error.Message}");
            }

            throw;
        }
    }

    private static SheetCells FindSheet(WorkbookParts book, SourceOptions options)
    {
        if (options.Sheet is { } stated)
        {
            return Read(book.Sheets.Find(sheet => sheet.Name == stated) ?? throw new MalformedMessageException(
                $"The workbook has no sheet \"{stated}\", only {string.Join(", ", book.Sheets.Select(sheet => sheet.Name))}."));
        }

        (string Name, SheetCells Cells)[] tables =
            [.. book.Sheets.Where(sheet => sheet.IsVisible).Select(sheet => (sheet.Name, Cells: Read(sheet))).Where(sheet => sheet.Cells.IsTable)];
        return tables switch
        {
            [] => Read(book.Sheets.FirstOrDefault() ?? throw new InvalidDataException("it has no sheet.")),
            [var only] => only.Cells,
            _ => throw new TableQuestionException(new(SourceOptions.SheetParameter, "The workbook has several sheets.", [.. tables.Select(one => one.Name)])),
        };

        SheetCells Read(SheetPart sheet) => new(book, sheet, options.Import.ReserveMemory);
    }
}
