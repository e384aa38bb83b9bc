using System.CommandLine;
using System.Net.Sockets;
using Tsdb.LoadGenerator.Verbs;

var root = new RootCommand("Prepare request bodies, send them to any server with minimal client overhead, and run queries.")
{
    PrepareVerb.Create(),
    FleetVerb.Create(),
    IrregularVerb.Create(),
    SendVerb.Create(),
    SinkVerb.Create(),
    TargetsVerb.Create(),
    AskVerb.Create(),
    FirstVerb.Create(),
    DashboardVerb.Create(),
    CrowdVerb.Create(),
    CompareVerb.Create(),
    RepeatVerb.Create(),
    WatchVerb.Create(),
    TenantsVerb.Create(),
};

try
{
    return await root.Parse(args).InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
}
catch (Exception failure) when (failure is FormatException or IOException or SocketException or UnauthorizedAccessException)
{
    Console.Error.WriteLine(failure.Message);
    return 1;
}
