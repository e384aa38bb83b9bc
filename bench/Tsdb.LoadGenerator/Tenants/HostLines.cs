using System.Text;

namespace Tsdb.LoadGenerator.Tenants;

/// <summary>Generates line protocol for hosts with 5 tags and 10 fields.</summary>
internal static class HostLines
{
    /// <summary>Samples per line.</summary>
    public const int Fields = 10;

    /// <summary>Returns one line per host. Without a timestamp the server assigns one, so resending the body writes new samples.</summary>
    public static byte[] Of(int firstHost, int count, long? timeSeconds = null)
    {
        var random = new Random(firstHost + (int)timeSeconds.GetValueOrDefault());
        return Encoding.UTF8.GetBytes(string.Concat(
            from host in Enumerable.Range(firstHost, count)
            let fields = string.Join(',', Enumerable.Range(0, Fields).Select(field => $"usage_{field}={random.Next(100)}i"))
            let time = timeSeconds is null ? "" : $" {timeSeconds}"
            select $"cpu,hostname=host_{host},region=region_{host % 9},rack={host % 20},os=linux_{host % 3},service={host % 17} {fields}{time}\n"));
    }
}
