using Tsdb.Model.Errors;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Intact data in a format that the import cannot read. Unlike corruption it is never skipped, because nothing of it is lost yet.</summary>
internal static class NewerFormat
{
    /// <summary>Creates the error for something whose checksum is right.</summary>
    public static DataFolderException Error(string path, long offsetBytes, string what) => new(
        path,
        $"{path} has {what} at byte {offsetBytes}, a format of a newer Prometheus that is not supported. The import is incomplete, so keep the source. "
        + "To copy its float samples, run promtool tsdb dump-openmetrics and give the output to tsdb import.");
}
