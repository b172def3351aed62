# Gives the module time limits that a busy machine does not reach. Every PowerShell session of a test runs this file first.
# A test of a limit passes its own.
$PSDefaultParameterValues['*-Kv*Node:TimeoutSec'] = 120
$PSDefaultParameterValues['Wait-KvCluster:TimeoutSec'] = 120
$PSDefaultParameterValues['Connect-KvCluster:ConnectionTimeoutSeconds'] = 60
$PSDefaultParameterValues['Connect-KvCluster:OperationTimeoutSeconds'] = 120
